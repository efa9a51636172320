import { hostFeature } from '../feature.ts';
import { settings, unitCrashLoop } from './settings.ts';

export const unitsFeature = hostFeature({
  name: 'units',
  settings,
  actions: ['instance.restart', 'instance.start', 'instance.stop'],
  conditions: [unitCrashLoop],
  load: async () => (await import('./units.ts')).units,
});
