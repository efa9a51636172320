import type { z } from 'zod';
import { coreSettings } from './core-settings.ts';
import { features } from './features.ts';

type Intersection<Union> = (Union extends unknown ? (one: Union) => void : never) extends (all: infer All) => void
  ? All
  : never;
type FeatureShapes = Intersection<(typeof features)[number]['settings']>;

export const settings = coreSettings.extend(Object.assign({}, ...features.map((one) => one.settings)) as FeatureShapes);
export type Settings = z.output<typeof settings>;
