import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import type { Job } from '../../../model/cluster/job.ts';
import type { TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import type { ClusterNode, Instance, InventoryPart, Queue, ReplicaGroup, Workload } from '../../../model/inventory.ts';
import type { InventoryObservation } from '../../../model/observation.ts';
import {
  type DecisionEvidence,
  findNodeIdInEvidence,
  findWorkloadIdInEvidence,
  incidentSignalsOf,
  workloadsOfQueue,
} from './evidence.ts';
import type { GeneralizedStep } from './generalize.ts';

const spareNodes = ['spare-node-1', 'spare-node-2'];

/**
 * Builds a test fixture: an inventory of the decision's entities as they were before the decision ran. Names, replica
 * counts, versions and limits come from the plan. Everything else gets healthy default values.
 */
export function decisionFixtureOf(
  anchor: EntityRef,
  steps: readonly GeneralizedStep[],
  evidence: DecisionEvidence,
): string {
  const { atMs: observedAtMs } = evidence.decision.plan;
  const part = new Snapshot(anchor, steps, evidence).part();
  const observation: InventoryObservation = { kind: 'inventory', source: 'fixture', observedAtMs, part };
  return `${JSON.stringify(observation)}\n`;
}

class Snapshot {
  readonly #anchor: EntityRef;
  readonly #steps: readonly GeneralizedStep[];
  readonly #evidence: DecisionEvidence;

  constructor(anchor: EntityRef, steps: readonly GeneralizedStep[], evidence: DecisionEvidence) {
    this.#anchor = anchor;
    this.#steps = steps;
    this.#evidence = evidence;
  }

  part(): InventoryPart {
    const queues = this.#ids('queue').map((id) => this.#queue(id));
    const edges = queues.flatMap(({ id }) => this.#edges(id));
    const replicaGroups = this.#ids('replica-group').map((id) => this.#group(id));
    const members = replicaGroups.flatMap((group) => group.members.map(({ instanceId }) => instanceId));
    const known = this.#ids('instance', members).map((id) => this.#instance(id));
    const workloads = this.#ids('workload', [
      ...known.map(({ workloadId }) => workloadId),
      ...edges.map(({ from }) => from.id),
    ]).map((id) => this.#workload(id));
    const empty = workloads.filter(({ id }) => !known.some(({ workloadId }) => workloadId === id));
    const instances = [...known, ...empty.map(({ id }) => this.#instance(`${id}-replica`, id))];
    const nodes = this.#ids('node', [...instances.map(({ nodeId }) => nodeId!), ...spareNodes]).map((id) =>
      this.#node(id),
    );
    const zones = [...new Set(nodes.map(({ zoneId }) => zoneId))].map((id) => ({ id, siteId: 'site' }));
    return {
      zones,
      nodes,
      workloads,
      instances,
      replicaGroups,
      queues,
      jobs: this.#ids('job').map((id) => this.#job(id)),
      edges,
    };
  }

  #ids(kind: EntityKind, more: readonly string[] = []): string[] {
    const all = [this.#anchor, ...this.#steps.flatMap(({ actions }) => actions.map(({ target }) => target))];
    return [...new Set([...all.flatMap((one) => (one.kind === kind ? one.id : [])), ...more])];
  }

  /**
   * Returns the parameters of the plan's first action with this name and target. Pass `'undo'` to get the values from
   * before the change instead.
   */
  #params<Name extends ActionName>(name: Name, id: string, of: 'action' | 'undo' = 'action') {
    const step = this.#evidence.decision.plan.steps.find(
      ({ action }) => action.name === name && action.target.id === id,
    );
    return step?.[of]?.params as Extract<ActionSpec, { name: Name }>['params'] | undefined;
  }

  #shows(id: string, ...kinds: string[]): boolean {
    return incidentSignalsOf(this.#evidence).some(({ kind, entity }) => entity.id === id && kinds.includes(kind));
  }

  #instance(
    id: string,
    workloadId = findWorkloadIdInEvidence({ kind: 'instance', id }, this.#evidence) ?? 'other',
  ): Instance {
    const { exits, footprint } = this.#evidence.decision.plan;
    const isStopped =
      this.#shows(id, 'missing') || this.#params('instance.start', id) !== undefined || exits?.[id] !== undefined;
    const isFailing = this.#steps.some(
      ({ targets, actions }) => targets?.from === 'failing' && actions.some(({ target }) => target.id === id),
    );
    const isOnAnchor = this.#anchor.kind === 'node' && (isFailing || Object.values(footprint.targets).includes(id));
    const limits = this.#params('workload.set-resources', workloadId, 'undo');
    return {
      id,
      name: id,
      workloadId,
      nodeId: isOnAnchor ? this.#anchor.id : (findNodeIdInEvidence(id, this.#evidence) ?? spareNodes[0]!),
      state: isStopped ? 'stopped' : 'running',
      ready: !isStopped && !isFailing && !this.#shows(id, 'not-ready'),
      generation: '1',
      startedAtMs: null,
      restarts: 0,
      exits: [],
      networkAttached: this.#params('instance.reconnect-network', id) === undefined,
      cpuLimitCores: limits?.cpuCores ?? null,
      memoryLimitBytes: limits?.memoryBytes ?? null,
      version: this.#params('workload.rollback', workloadId, 'undo')?.toVersion ?? null,
      labels: {},
    };
  }

  #workload(id: string): Workload {
    const current = this.#evidence.inventory?.workloads.find((one) => one.id === id);
    const bounds = this.#params('workload.set-autoscaler', id, 'undo');
    return {
      id,
      role: current?.role ?? 'worker',
      desired: this.#params('workload.scale', id, 'undo')?.to ?? current?.desired ?? 1,
      version: this.#params('workload.rollback', id, 'undo')?.toVersion ?? null,
      previousVersion: this.#params('workload.rollback', id)?.toVersion ?? null,
      ...(bounds && { autoscaler: { ...bounds, limitedSinceMs: null } }),
      labels: {},
    };
  }

  #node(id: string): ClusterNode {
    const isInAnchor =
      this.#anchor.kind === 'zone' && (this.#ids('node').length === 0 || this.#ids('node').includes(id));
    return {
      id,
      zoneId: isInAnchor ? this.#anchor.id : 'zone',
      state: this.#params('node.reboot', id) !== undefined && this.#shows(id, 'node-down') ? 'not-ready' : 'ready',
      // The node starts out cordoned only if the plan uncordons it without cordoning it first. Any other cordon would
      // wrongly become a precondition of the new playbook.
      cordoned: this.#params('node.uncordon', id) !== undefined && this.#params('node.cordon', id) === undefined,
      cpuCores: 4,
      memoryBytes: 2 ** 33,
      diskBytes: null,
      labels: {},
    };
  }

  #queue(id: string): Queue {
    const stuckMessageId = this.#params('queue.quarantine-message', id)?.messageId;
    const consumerPaused = this.#evidence.decision.plan.footprint.targets[`queue/${id}`] === 'paused';
    return { id, kind: 'stream', consumerPaused, ...(stuckMessageId && { stuckMessageId }) };
  }

  #edges(queueId: string): TopologyEdge[] {
    return (['consumes-from', 'produces-to'] as const).flatMap((kind) =>
      workloadsOfQueue(queueId, kind, this.#evidence).map(
        (id): TopologyEdge => ({ kind, from: { kind: 'workload', id }, to: { kind: 'queue', id: queueId } }),
      ),
    );
  }

  #group(id: string): ReplicaGroup {
    const { footprint } = this.#evidence.decision.plan;
    const ids = (footprint.bound ?? footprint.members).slice(0, 10);
    const leaderId = this.#params('replica.transfer-leader', id)?.from ?? null;
    const members = [...new Set([...ids, ...(leaderId === null ? [] : [leaderId])])].map((instanceId) => ({
      instanceId,
      online: true,
      inSync: true,
    }));
    const quorum = Math.floor(members.length / 2) + 1;
    return { id, members, leaderId, quorum, minInSync: quorum };
  }

  #job(id: string): Job {
    const [before, spareQueue] = [this.#params('job.rescale', id, 'undo'), this.#params('job.move', id)?.queue];
    const state = this.#shows(id, 'job-failed') ? 'failed' : 'running';
    return { id, workloadId: '', state, attempts: 1, repeatable: true, ...before, ...(spareQueue && { spareQueue }) };
  }
}
