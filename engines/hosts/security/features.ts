import { z } from 'zod';
import { containmentConditionTypes } from '../../../model/security/containment.ts';
import { hostSelector } from '../core-settings.ts';
import { hostFeature, type SettingsWith } from '../feature.ts';

const where = (what: string) =>
  z.union([z.boolean(), hostSelector]).default(false).describe(`${what}: true, or the hosts and groups`);

const watched = {
  security: z
    .strictObject({
      journal: where('read logins, account changes and sudo from the journal'),
      cpu: where('measure the CPU use of every unit, watched or not'),
      egress: where('count the bytes sent to each destination, in an nftables table that filters nothing'),
    })
    .prefault({})
    .describe('what is read for security detection (docs/containment.md); nothing by default'),
};
export type WatchSettings = SettingsWith<typeof watched>;

const allowed = {
  containment: z
    .strictObject({
      block: where('allow `traffic.block-address`'),
      throttle: where('allow `instance.throttle`'),
      lock: where('allow `account.lock`'),
    })
    .prefault({})
    .describe('which containment the forced command allows; the policy must name the action too'),
};
export type ContainmentSettings = SettingsWith<typeof allowed>;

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
