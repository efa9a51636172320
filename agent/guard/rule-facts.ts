import { type ActionSpec, actionEntryOf } from '../../model/actions.ts';
import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import { workloadHoldsData } from '../../model/cluster/stored-data.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { isGenericMitigation, type Plan } from '../../model/plan.ts';
import { provenKindOf } from '../../model/plans/plan-evidence.ts';
import type { TrackRecord } from '../knowledge/track-record.ts';
import { type InventoryIndex, indexInventory, isInInventory } from '../monitor/inventory-index.ts';
import type { PolicyRuleVariableValues, TargetFacts, TargetIdField } from '../policy/rule-variables.ts';
import { severityWithoutIncident } from '../policy/selector.ts';
import { namespaceOfWorkload } from '../policy/selector-subjects.ts';
import { capacityEffectOf, maxReplicasSetBy } from './disruption.ts';
import type { ClusterFacts } from './facts.ts';
import { subjectsReachedBy } from './rule-reach.ts';

/**
 * The variables that policy rules can read about one action. They are computed lazily, because most rules need only two
 * or three.
 */
export function readRuleFacts(
  action: ActionSpec,
  plan: Plan,
  facts: ClusterFacts,
  recordOf: () => TrackRecord,
  acceptsAliases = false,
): PolicyRuleVariableValues {
  return new LazyRuleFacts(action, plan, facts, recordOf, acceptsAliases);
}

class LazyRuleFacts implements PolicyRuleVariableValues {
  readonly #action: ActionSpec;
  readonly #plan: Plan;
  readonly #facts: ClusterFacts;
  readonly #recordOf: () => TrackRecord;
  readonly #acceptsAliases: boolean;
  #target: TargetFacts | null = null;
  #counts: PolicyRuleVariableValues['plan'] | null = null;
  #record: TrackRecord | null = null;

  constructor(
    action: ActionSpec,
    plan: Plan,
    facts: ClusterFacts,
    recordOf: () => TrackRecord,
    acceptsAliases: boolean,
  ) {
    this.#acceptsAliases = acceptsAliases;
    this.#action = action;
    this.#plan = plan;
    this.#facts = facts;
    this.#recordOf = recordOf;
  }

  get action() {
    const { risk, reversible } = actionEntryOf(this.#action);
    const capacity = capacityEffectOf(this.#action, this.#facts.inventory);
    return { name: this.#action.name, risk, reversible, capacity };
  }

  get target() {
    this.#target ??= readTargetFacts(this.#action, this.#facts);
    return this.#target;
  }

  get plan() {
    const facts = this.#facts;
    this.#counts ??= {
      get evidence() {
        return provenKindOf(facts.evidence?.());
      },
      playbook: this.#plan.playbook,
      origin: this.#plan.origin,
      generic: isGenericMitigation(this.#plan),
      targets: new Set(this.#plan.steps.map((step) => entityKey(step.action.target))).size,
      bytes: bytesOf(this.#action) ?? Number.NaN,
      ...readCount(this.#action, this.#facts.inventory),
    };
    return this.#counts;
  }

  /**
   * Whether a target id matches a name in a rule. A short name such as `worker` matches `east/worker`, unless an entity
   * has exactly the id `worker`.
   */
  isCalled(field: TargetIdField, name: string): boolean {
    const id = this.target[field];
    const kind = field === 'id' ? this.#action.target.kind : field;
    if (this.#acceptsAliases && idsNamed([this.#facts.inventory], kind, name).includes(id)) return true;
    if (id === name || !id.endsWith(`/${name}`)) return id === name;
    return !isInInventory({ kind, id: name }, this.#facts.inventory);
  }

  get incident() {
    return { severity: this.#facts.severity ?? severityWithoutIncident };
  }

  get diagnosis() {
    const { kind: cause, confidence, signals } = this.#plan.cause;
    return { cause, confidence, signals };
  }

  get data() {
    return { ageMs: this.#facts.dataAgeMs };
  }

  get cluster() {
    return { id: this.#facts.inventory.clusterId, unhealthyRatio: unhealthyRatioOf(this.#facts) };
  }

  get rehearsal() {
    const { rehearsal } = this.#plan;
    const recoversAlone = rehearsal.status === 'rehearsed' ? rehearsal.recoversAlone : Number.NaN;
    const sparedMs = rehearsal.status === 'rehearsed' ? rehearsal.spared[1] : Number.NaN;
    return { status: rehearsal.status, recoversAlone, sparedMs };
  }

  get record() {
    this.#record ??= this.#recordOf();
    return this.#record;
  }

  get errorBudget() {
    return { ratio: this.#facts.slos.reduce((least, slo) => Math.min(least, slo.budgetRatio), 1) };
  }
}

/** Share of instances that are not healthy; an empty inventory counts as wholly unhealthy. */
function unhealthyRatioOf(facts: ClusterFacts): number {
  const total = facts.inventory.instances.length;
  return total === 0 ? 1 : facts.unhealthyInstances.size / total;
}

function readCount(action: ActionSpec, inventory: Inventory): { to: number; change: number } {
  if (action.name === 'job.rescale') {
    const { parallelism: from = Number.NaN } = indexInventory(inventory).jobs.get(action.target.id) ?? {};
    return { to: action.params.parallelism, change: Math.abs(action.params.parallelism - from) };
  }
  if (action.name === 'workload.keep-warm') {
    const { warm = Number.NaN } = indexInventory(inventory).workloads.get(action.target.id)?.serverless ?? {};
    return { to: action.params.to, change: Math.abs(action.params.to - warm) };
  }
  const to = maxReplicasSetBy(action) ?? Number.NaN;
  const desired = indexInventory(inventory).workloads.get(action.target.id)?.desired ?? Number.NaN;
  return { to, change: Math.abs(to - desired) };
}

function bytesOf({ name, params }: ActionSpec): number | null {
  if (name === 'storage.enlarge') return params.bytes;
  return name === 'workload.set-resources' || name === 'job.enlarge' ? params.memoryBytes : null;
}

const unknownTarget: Omit<TargetFacts, 'kind' | 'id' | 'holdsData'> = {
  namespace: '',
  role: '',
  workload: '',
  node: '',
  zone: '',
  site: '',
  state: '',
  healthy: true,
  labels: {},
};

function readTargetFacts(action: ActionSpec, facts: ClusterFacts): TargetFacts {
  const { kind, id } = action.target;
  const own = readByKind(action.target, facts);
  // An instance or a workload answers for itself, which spares most verdicts the search.
  const holdsData =
    kind === 'instance' || kind === 'workload'
      ? workloadHoldsData(indexInventory(facts.inventory).workloads.get(own.workload ?? ''))
      : subjectsReachedBy(action, facts.inventory).some((subject) => subject.holdsData !== false);
  return { ...unknownTarget, ...own, kind, id, holdsData };
}

type EntityHealth = Pick<ClusterFacts, 'inventory' | 'unhealthyInstances'>;

/** The facts about an entity that do not depend on an action. Playbook conditions read the same ones. */
export function readEntityFacts(entity: EntityRef, facts: EntityHealth): typeof unknownTarget {
  return { ...unknownTarget, ...readByKind(entity, facts) };
}

function readByKind(target: EntityRef, facts: EntityHealth): Partial<TargetFacts> {
  const index = indexInventory(facts.inventory);
  switch (target.kind) {
    case 'instance': {
      const instance = index.instances.get(target.id);
      return instance === undefined ? {} : readInstance(instance, index, facts);
    }
    case 'workload':
      return readWorkload(target.id, index);
    case 'node': {
      const node = index.nodes.get(target.id);
      if (node === undefined) return {};
      return { ...readNode(node.id, index), state: node.state, healthy: node.state === 'ready', labels: node.labels };
    }
    case 'replica-group': {
      const member = index.instances.get(index.groups.get(target.id)?.members[0]?.instanceId ?? '');
      return member === undefined ? {} : readWorkload(member.workloadId, index);
    }
    case 'job': {
      const job = index.jobs.get(target.id);
      return job === undefined ? {} : { ...readWorkload(job.workloadId, index), state: job.state };
    }
    case 'cluster':
    case 'site':
    case 'zone':
    case 'queue':
    case 'node-group':
      return {};
    case 'resource': {
      const workloadId = resourceScopesOf(facts.inventory, target)[0]?.workloadIds[0];
      return workloadId === undefined ? {} : readWorkload(workloadId, index);
    }
    default:
      target.kind satisfies never;
      return {};
  }
}

function readInstance(instance: Instance, index: InventoryIndex, facts: EntityHealth): Partial<TargetFacts> {
  return {
    ...readNode(instance.nodeId ?? '', index),
    ...readWorkload(instance.workloadId, index),
    state: instance.state,
    healthy: !facts.unhealthyInstances.has(instance.id),
    labels: instance.labels,
  };
}

function readWorkload(workloadId: string, index: InventoryIndex): Partial<TargetFacts> {
  const workload = index.workloads.get(workloadId);
  return workload === undefined
    ? { workload: workloadId, namespace: namespaceOfWorkload({ id: workloadId }) }
    : { workload: workload.id, namespace: namespaceOfWorkload(workload), role: workload.role, labels: workload.labels };
}

function readNode(nodeId: string, index: InventoryIndex): Partial<TargetFacts> {
  const zoneId = index.nodes.get(nodeId)?.zoneId ?? '';
  return { node: nodeId, zone: zoneId, site: index.zones.get(zoneId)?.siteId ?? '' };
}
