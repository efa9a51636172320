import { type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import type { PreparedPatch } from '../../../model/patches/prepared-patch.ts';
import { policyOf } from './fixture.ts';

export function patchParamsWith(more: Partial<PreparedPatch> = {}) {
  const { patch } = actionEntryOf('resource.patch').sample({ to: null, count: 1, bytes: null }) as {
    patch: PreparedPatch;
  };
  return { patch: { ...patch, ...more }, restore: 'after' } as const;
}

/** A patch that replaces the instances of one workload. */
export function patchOfWorkload(
  id: string,
  more: Partial<PreparedPatch> = {},
  restore: 'before' | 'after' = 'after',
): ActionSpec {
  const { patch } = patchParamsWith({ workloadIds: [id], rolledIds: [id], ...more });
  return { name: 'resource.patch', target: { kind: 'workload', id }, params: { patch, restore } };
}

export const policyGranting = (action: string, limits: object = {}) =>
  policyOf(
    JSON.stringify({
      version: 1,
      name: 'test',
      mode: 'autonomous',
      timezone: 'UTC',
      people: { oncall: { users: ['unix:maria'] } },
      approval: { from: ['oncall'] },
      actionCatalogue: 4,
      limits: { resourcePatch: { cpu: 2, memory: '1GiB', storage: '2GiB', replicas: 50, taints: ['spot'] }, ...limits },
      rules: [{ id: 'all', effect: 'auto', actions: [action], why: 'It is a test.' }],
    }),
  );
