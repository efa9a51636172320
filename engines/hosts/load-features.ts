import { type CommandScript, commandScript } from './command-script.ts';
import type { FeatureModule } from './feature.ts';
import { features } from './features.ts';
import type { Settings } from './settings.ts';
import type { Target } from './targets.ts';

export type LoadedFeatures = readonly (readonly [name: string, module: FeatureModule<Settings>])[];

export const loadFeatures = (): Promise<LoadedFeatures> =>
  Promise.all(features.map(async ({ name, load }) => [name, await load()] as const));

export const scriptFor = (loaded: LoadedFeatures, settings: Settings, host: Target): CommandScript =>
  commandScript(loaded.map(([name, module]) => [name, module.script(settings, host)]));
