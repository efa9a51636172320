import { z } from 'zod';
import { hostSelector } from '../core-settings.ts';
import type { SettingsWith } from '../feature.ts';

const where = (what: string) =>
  z.union([z.boolean(), hostSelector]).default(false).describe(`${what}: true, or a list of hosts and groups`);

export const watched = {
  security: z
    .strictObject({
      journal: where('read logins, account changes and sudo from the journal'),
      cpu: where('measure the CPU use of every unit, watched or not'),
      egress: where('count the bytes sent to each destination, in an nftables table that filters nothing'),
    })
    .prefault({})
    .describe('data sources for security detection (docs/containment.md); default: none'),
};
export type WatchSettings = SettingsWith<typeof watched>;

export const allowed = {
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
