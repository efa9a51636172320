import { containmentConditionTypes } from '../../../model/security/containment.ts';
import { hostFeature } from '../feature.ts';
import { allowed, watched } from './settings.ts';

export const securityFeature = hostFeature({
  name: 'security',
  settings: watched,
  actions: [],
  conditions: [],
  load: async () => (await import('./watch.ts')).watch,
});

export const containmentFeature = hostFeature({
  name: 'containment',
  settings: allowed,
  actions: [
    'evidence.save-host',
    'traffic.block-address',
    'traffic.unblock-address',
    'instance.throttle',
    'instance.unthrottle',
    'account.lock',
    'account.unlock',
  ],
  conditions: containmentConditionTypes,
  load: async () => (await import('./containment.ts')).containment,
});
