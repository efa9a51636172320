import { z } from 'zod';
import { hostSelectorSchema } from '../core-settings.ts';
import type { HostFeatureSettings } from '../feature.ts';

const perHostSwitch = (what: string) =>
  z.union([z.boolean(), hostSelectorSchema]).default(false).describe(`${what}: true, or a list of hosts and groups`);

export const securityMonitoringSettings = {
  security: z
    .strictObject({
      journal: perHostSwitch('read logins, account changes and sudo from the journal'),
      cpu: perHostSwitch('measure the CPU use of every unit, watched or not'),
      egress: perHostSwitch('count the bytes sent to each destination, in an nftables table that filters nothing'),
    })
    .prefault({})
    .describe('data sources for security detection (docs/reference/rules/containment.md); default: none'),
};
export type SecurityMonitoringSettings = HostFeatureSettings<typeof securityMonitoringSettings>;

export const containmentSettings = {
  containment: z
    .strictObject({
      block: perHostSwitch('allow `traffic.block-address` and `traffic.block-destination`'),
      throttle: perHostSwitch('allow `instance.throttle`'),
      lock: perHostSwitch('allow `account.lock`'),
    })
    .prefault({})
    .describe('which containment the forced command allows; the policy must name the action too'),
};
export type ContainmentSettings = HostFeatureSettings<typeof containmentSettings>;
