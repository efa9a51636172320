import { z } from 'zod';
import type { ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { hostSelectorSchema } from './core-settings.ts';
import type { HostFeatureSettings } from './feature.ts';

export const hostSystemSettings = {
  reboot: z
    .union([z.boolean(), hostSelectorSchema])
    .default(false)
    .describe('whether the forced command allows a reboot, or the hosts and groups on which it does'),
};
export type HostSystemSettings = HostFeatureSettings<typeof hostSystemSettings>;

export const hostUnreachableType: ConditionType = {
  id: 'host-unreachable',
  title: phrase('* is unreachable over SSH'),
  layer: 'node',
  severity: 3,
  holdDownMs: 30_000,
};

export const hostSetupOutdatedType: ConditionType = {
  id: 'host-setup-outdated',
  title: phrase('The forced command of * is outdated'),
  layer: 'configuration',
  severity: 4,
  holdDownMs: 600_000,
};
