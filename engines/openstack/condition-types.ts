import type { ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';

export const computeHostDownConditionType: ConditionType = {
  id: 'compute-host-down',
  title: phrase('A compute host of * is down'),
  layer: 'zone',
  severity: 3,
  holdDownMs: 60_000,
};

export const serverNotActiveConditionType: ConditionType = {
  id: 'server-not-active',
  title: phrase('A server of * is not active'),
  layer: 'node',
  severity: 3,
  holdDownMs: 300_000,
};

export const openstackConditionTypes = [computeHostDownConditionType, serverNotActiveConditionType];
