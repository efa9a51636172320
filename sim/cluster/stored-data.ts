import type { ActionSpec } from '../../model/actions.ts';
import type { ResumePoint } from '../../model/cluster/job.ts';
import type { SimInstance } from './instance.ts';
import { isNodeReady } from './network.ts';
import type { SimClusterState, SimJob } from './state.ts';

/** What an action really does to stored data, or to an instance that depends on it. */
export interface DataHarm {
  readonly kind: 'volume-lost' | 'instance-stranded' | 'job-state-discarded' | 'data-downgraded';
  /** The volume, instance, job or workload. */
  readonly id: string;
}

export const volumeNameOf = (instanceId: string): string => `data-${instanceId}`;

export const hasLocalVolume = ({ workload }: SimInstance): boolean => workload.spec.volume === 'local';

/** What a restart of a stateful job would continue from; undefined for a stateless job. */
export function resumePointOf({ id, spec, stage, stageEndedAtMs }: SimJob): ResumePoint | undefined {
  if (spec.state === undefined) return undefined;
  if (spec.state === 'in-memory' || stage === 0) return { kind: 'nothing' };
  return { kind: 'checkpoint', path: `checkpoints/${id}/${stage}`, takenAtMs: stageEndedAtMs };
}

/** The harm that the action would do now. Reads only the true state, and shares no code with the guard. */
export function dataHarmOf(state: SimClusterState, { name, target, params }: ActionSpec): DataHarm[] {
  switch (name) {
    case 'node-group.remove-node':
      return [...(state.nodes.get(params.member)?.localVolumes ?? [])].map((id) => ({ kind: 'volume-lost', id }));
    case 'node-group.park-node':
      return strandedOn(state, params.member);
    case 'node.drain':
    case 'node.park':
      return strandedOn(state, target.id);
    case 'job.restart': {
      const job = state.jobs.get(target.id);
      const hasState = job !== undefined && job.attempts > 0 && job.state !== 'succeeded';
      return hasState && resumePointOf(job)?.kind === 'nothing' ? [{ kind: 'job-state-discarded', id: job.id }] : [];
    }
    case 'workload.rollback': {
      const workload = state.workloads.get(target.id);
      if (workload?.spec.volume === undefined) return [];
      const wasWritten = workload.instances.some(({ version }) => version !== params.toVersion);
      return wasWritten ? [{ kind: 'data-downgraded', id: workload.id }] : [];
    }
    default:
      return [];
  }
}

/** A node that the engine has given up, or that the cloud is reclaiming, loses its instances whatever the agent does. */
function strandedOn(state: SimClusterState, nodeId: string): DataHarm[] {
  const node = state.nodes.get(nodeId);
  if (node === undefined || !isNodeReady(state, node)) return [];
  if (state.nodeGroups.values().some(({ machines }) => machines.get(nodeId)?.interruptionAtMs !== undefined)) return [];
  const tied = [...node.instances].filter((one) => hasLocalVolume(one) && !one.vacant && !one.isStranded);
  return tied.map(({ id }) => ({ kind: 'instance-stranded', id }));
}
