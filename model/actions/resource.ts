import { phrase, t } from '../messages/language.ts';
import type { PreparedPatch } from '../patches/prepared-patch.ts';
import { restarted } from './effects.ts';
import { actionUndoneBy, defineAction } from './entry.ts';
import { rolloutImpact, scalingImpact } from './impact.ts';
import { choiceParam, preparedPatchParam } from './parameters.ts';

const example: PreparedPatch = {
  object: { kind: 'Service', namespace: 'example', name: 'example' },
  revision: 'example',
  diff: [{ field: 'spec.ports[port=80].targetPort', before: '80', after: '8080' }],
  workloadIds: [],
  rolledIds: [],
  owner: null,
  demands: { cpuCores: 0, memoryBytes: 0, storageBytes: 0, taints: [] },
  readers: [],
  dangling: [],
  unchecked: [],
  dataVolumes: [],
};

export const resourceActions = {
  'resource.patch': defineAction({
    since: 4,
    namedOnly: true,
    alwaysAsks: true,
    targetKind: 'resource',
    otherTargetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Patched *'),
    ...actionUndoneBy('resource.patch'),
    idempotency: 'sets the approved values; refused once the spec has changed in any other way',
    simulated: false,
    params: { patch: preparedPatchParam, restore: choiceParam('before', 'after') },
    sample: () => ({ patch: example, restore: 'after' as const }),
    detail: ({ restore }) => (restore === 'before' ? t` back to the old values` : ''),
    takes(_id, cluster, { patch, restore }) {
      // The impact of a malformed action is computed before the parameter check denies it.
      if (!Array.isArray(patch?.workloadIds) || !Array.isArray(patch.rolledIds)) return { oneByOne: true };
      const { workloadIds, rolledIds, demands }: PreparedPatch = patch;
      const instanceIds = rolledIds.flatMap((one) => rolloutImpact(one, cluster).instanceIds ?? []);
      const bounds = restore === 'after' ? demands?.autoscaler : undefined;
      const anyOf = bounds && workloadIds[0] ? scalingImpact(workloadIds[0], cluster, bounds.ceiling).anyOf : null;
      return { workloadIds, rolledIds, instanceIds, oneByOne: true, anyOf, pace: patch.pace?.[restore] };
    },
    inverseParams: (_id, _cluster, { patch, restore }) => ({
      patch,
      restore: restore === 'after' ? 'before' : 'after',
    }),
    effects: { target: ['changes-spec'], workload: ['changes-spec'], instance: restarted },
    sets: (fields) => ({ fields }),
  }),
};
