import { defineHostFeature } from '../feature.ts';
import {
  installInterruptedType,
  packageListsUnavailableType,
  packagesFeatureSettings,
  rollbackUndoneType,
} from './settings.ts';

/** Pending updates from apt and dnf, their ranking, and the jobs that fetch and install them. */
export const packagesFeature = defineHostFeature({
  name: 'packages',
  settings: packagesFeatureSettings,
  actions: ['node.fetch-packages', 'node.patch', 'node.restart-services'],
  conditions: [packageListsUnavailableType, installInterruptedType, rollbackUndoneType],
  load: async () => (await import('./packages.ts')).hostPackagesFeatureModule,
});
