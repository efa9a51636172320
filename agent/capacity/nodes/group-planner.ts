import { z } from 'zod';
import type { CapacityRecord, NodeGroupStatus } from '../../../model/capacity/capacity.ts';
import { noResources } from '../../../model/cluster/resources.ts';
import { isHighSeverity } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { billedNodes } from '../../policy/node-settings.ts';
import type { StepLog } from '../../step-log.ts';
import { CapacityUsageRecorder } from '../ledger.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import type { WorkloadPlanningResult } from '../workload-planner.ts';
import { AutoscaledGroupPlanner, type GroupPlan } from './autoscaled-group.ts';
import { BoughtNodeTracker } from './bought.ts';
import { type NodeGroupDemand, nodeGroupDemand, whyNodesNeeded } from './demand.ts';
import { planNodeGroupScaleOut } from './grow.ts';
import { nodesCostPerHour, pricesOf } from './node-changes.ts';
import { NodeScaler } from './node-scaler.ts';
import { discardMachineChanges, drainedNodeChanges, replaceNodeChanges, surplusNodeDrainChanges } from './shrink.ts';
import type { NodeGroupPlanningState } from './survey.ts';
import { UnusedNodeTracker } from './unused.ts';

const assumedStartMs = 5 * 60_000;
/** Assumed time from a running machine to a ready node, if only the boot time was measured. */
const assumedJoinMs = 60_000;
const startTimesMax = 10;
/** Parses stored node start-up times, in ms. Invalid data yields an empty list. */
const storedStarts = z.array(z.coerce.number().positive()).max(startTimesMax).catch([]);

export const nodeStartTimesKey = (id: string): string => `capacity node-group/${id}`;

/**
 * Plans the size of one node group. It stores only node start-up times; after a restart, other state is read from the
 * journal and the cloud provider.
 */
export class NodeGroupPlanner {
  readonly #scaler = new NodeScaler();
  readonly #autoscaled: AutoscaledGroupPlanner;
  readonly #bought: BoughtNodeTracker;
  readonly #ledger = new CapacityUsageRecorder();
  readonly #unused = new UnusedNodeTracker();
  #startsMs: number[];
  #timed = new Set<string>();

  constructor(stored: string | undefined, last: CapacityRecord | undefined) {
    this.#autoscaled = new AutoscaledGroupPlanner(last?.nodeGroup);
    this.#bought = new BoughtNodeTracker(last);
    this.#startsMs = storedStarts.parse(stored?.split(' '));
  }

  plan(
    seen: NodeGroupPlanningState,
    outlooks: readonly WorkloadPlanningResult[],
    log: StepLog,
  ): PlannedCapacityChange[][] {
    const { context, group, settings } = seen;
    const measuredMs = this.#startMs(seen, log);
    const startMs = measuredMs ?? assumedStartMs;
    const demand = nodeGroupDemand(seen, outlooks, startMs);
    const nodes = billedNodes(group);
    const { bought, tally } = this.#bought.update(seen);
    const { changes, ...plan }: GroupPlan = !settings.isPlanned
      ? {
          changes: [],
          planned: nodes,
          heldBy: null,
          why: templated(phrase('it is not listed in `capacity.nodes.groups`')),
        }
      : group.control.by === 'agent'
        ? this.#planDirectly(seen, demand)
        : this.#autoscaled.plan(seen, demand, bought);
    const nodeGroup: NodeGroupStatus = {
      ...plan,
      acts: settings.acts,
      control: group.control.by,
      nodes,
      starting: seen.starting,
      floor: settings.floor,
      ceiling: settings.isPlanned ? settings.ceiling : group.max,
      quotaLeft: group.quotaLeft,
      startMs,
      isStartMeasured: measuredMs !== null,
      unused: this.#unused.check(seen, demand, bought),
      ...(bought && { bought }),
      ...(group.headroom?.pods ? { headroom: { ...group.headroom, ready: group.headroomReady ?? noResources } } : {}),
      costPerHour: nodesCostPerHour(seen, nodes, ({ billed }) => billed),
      ...(pricesOf(context, group)?.isEstimate && { isCostEstimated: true }),
    };
    const had = { members: nodes, isShort: demand.pending.length > 0 };
    const would = { planned: { members: plan.planned, isShort: false } };
    const entity = { kind: 'node-group', id: group.id } as const;
    const entry = {
      entity,
      status: null,
      nodeGroup,
      had,
      would,
      missesSlo: false,
      memberHour: nodesCostPerHour(seen, 1, (prices) => (nodes > 0 ? prices.billed / nodes : prices.ofOrder(1))),
      ...(tally && { bought: tally }),
    };
    log.note(...this.#ledger.record(context, entry));
    const isQueried = demand.expected > 0 && demand.outlooks.some(({ reading }) => reading.isQueried);
    const marked = (change: PlannedCapacityChange): PlannedCapacityChange =>
      isQueried && /^(add|reserve)-nodes$/.test(change.name) ? { ...change, trust: 'queried' } : change;
    return settings.acts ? changes.map((list) => list.map(marked)) : [];
  }

  /**
   * How long a new node takes to become ready. Uses the slowest recent start-up, because a late node costs more than an
   * early one.
   */
  #startMs({ group, settings }: NodeGroupPlanningState, log: StepLog): number | null {
    const timed = group.members.filter(({ joinMs = 0 }) => joinMs > 0 && joinMs <= settings.joinWithinMs);
    const fresh = timed.filter(({ id }) => !this.#timed.has(id)).map(({ joinMs }) => joinMs!);
    this.#timed = new Set(timed.map(({ id }) => id));
    if (fresh.length > 0) {
      this.#startsMs = [...this.#startsMs, ...fresh].slice(-startTimesMax);
      log.requests.push({ type: 'keep-model', key: nodeStartTimesKey(group.id), text: this.#startsMs.join(' ') });
    }
    if (this.#startsMs.length > 0) return Math.max(...this.#startsMs);
    return group.startMs === null ? null : Math.min(settings.joinWithinMs, Math.max(0, group.startMs) + assumedJoinMs);
  }

  #planDirectly(seen: NodeGroupPlanningState, demand: NodeGroupDemand): GroupPlan {
    const { context, group, settings, machines, serving, starting } = seen;
    const working = serving.length + starting;
    // A node cordoned by an operator or for patching will return, so it is not replaced.
    const aside = machines.filter(
      (one) => one.replaceReason === null && !one.isCordonedByAgent && ['joined', 'unmatched'].includes(one.phase),
    ).length;
    const floor = Math.max(settings.floor, group.min) - (aside - serving.length);
    const { least, most } = this.#scaler.decide(demand, working, context.nowMs, settings.downAfterMs);
    const needed = Math.max(least, floor);
    const why =
      needed > least
        ? templated(phrase('the floor is {0} nodes'), floor + aside - serving.length)
        : whyNodesNeeded(demand, least);
    const cleaning = [discardMachineChanges(seen), ...replaceNodeChanges(seen)];
    if (needed > working) {
      const { changes, ...rest } = planNodeGroupScaleOut(seen, needed - working, why);
      return { ...rest, planned: Math.min(needed, settings.ceiling), changes: [...changes, ...cleaning] };
    }
    const retained = Math.max(floor, 0, Math.min(most, working, settings.ceiling));
    const spare = templated(
      phrase('{0} of {1} nodes are enough for the current and the forecast replicas'),
      retained,
      working,
    );
    const wait = retained < working ? scaleInBlocker(seen, demand) : null;
    const drains = () => (retained < working && wait === null ? surplusNodeDrainChanges(seen, demand, spare) : []);
    const reason = retained < working ? spare : why;
    return {
      planned: retained,
      heldBy: null,
      why: wait === null ? reason : statement('each', { all: [reason, wait] }),
      changes: [...cleaning, drainedNodeChanges(seen, spare) ?? drains()],
    };
  }
}

function scaleInBlocker(
  { context, group, starting, machines }: NodeGroupPlanningState,
  { outlooks, pending }: NodeGroupDemand,
): Statement | null {
  const severe = openIncidents(context.agent.knowledge).find(isHighSeverity);
  if (severe !== undefined) return statement('not-during-incident', { incident: severe.id });
  if (group.zoneRebalancing === 'active')
    return templated(phrase('the cloud is rebalancing the zones of {0}'), group.id);
  if (
    starting + pending.length > 0 ||
    machines.some(({ replaceReason, phase }) => replaceReason !== null && phase === 'joined')
  )
    return templated(phrase('scale-in waits while nodes are starting or being replaced'));
  const unhealthy = outlooks.find(
    ({ count, situation }) => count.basis === 'hold' || situation.scaleDownBlocker !== undefined,
  );
  return unhealthy === undefined ? null : (unhealthy.situation.scaleDownBlocker ?? unhealthy.count.why);
}
