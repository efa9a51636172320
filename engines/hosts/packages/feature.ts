import { hostFeature } from '../feature.ts';
import { installInterrupted, settings, updatesUnknown } from './settings.ts';

/** Pending updates from apt and dnf, their ranking, and the jobs that fetch and install them. */
export const packagesFeature = hostFeature({
  name: 'packages',
  settings,
  actions: ['node.fetch-packages', 'node.patch'],
  conditions: [updatesUnknown, installInterrupted],
  load: async () => (await import('./packages.ts')).packages,
});
