import { hostFeature } from './feature.ts';
import { hostSetupOutdated, hostUnreachable, settings } from './system-settings.ts';

/** The host itself: boot, size, load, disks, reboot. */
export const systemFeature = hostFeature({
  name: 'system',
  settings,
  actions: ['node.reboot'],
  conditions: [hostUnreachable, hostSetupOutdated],
  load: async () => (await import('./system.ts')).system,
});
