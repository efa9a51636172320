import { containmentConditionTypes } from '../../../model/security/containment.ts';
import { defineHostFeature } from '../feature.ts';
import { containmentSettings, securityMonitoringSettings } from './settings.ts';

export const securityFeature = defineHostFeature({
  name: 'security',
  settings: securityMonitoringSettings,
  actions: [],
  conditions: [],
  load: async () => (await import('./monitoring.ts')).securityMonitoringModule,
});

export const containmentFeature = defineHostFeature({
  name: 'containment',
  settings: containmentSettings,
  actions: [
    'evidence.save-host',
    'traffic.block-address',
    'traffic.block-destination',
    'traffic.unblock-address',
    'instance.throttle',
    'instance.unthrottle',
    'account.lock',
    'account.unlock',
  ],
  conditions: containmentConditionTypes,
  load: async () => (await import('./containment.ts')).containmentModule,
});
