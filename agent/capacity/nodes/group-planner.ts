import { z } from 'zod';
import type { NodeGroupStatus } from '../../../model/capacity.ts';
import { isHighSeverity } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { billedNodes } from '../../policy/node-settings.ts';
import type { StepLog } from '../../step-log.ts';
import { sumBy } from '../capacity-context.ts';
import { CapacityUsageRecorder } from '../ledger.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import type { WorkloadPlanningResult } from '../workload-planner.ts';
import { type NodeGroupDemand, nodeGroupDemand } from './demand.ts';
import { planNodeGroupScaleOut } from './grow.ts';
import { nodeReservationChanges, nodesCostPerHour } from './node-changes.ts';
import { extraNodesNeeded, NodeScaler, SlidingWindowMaximum } from './node-scaler.ts';
import { discardMachineChanges, drainedNodeChanges, replaceNodeChanges, surplusNodeDrainChanges } from './shrink.ts';
import type { NodeGroupPlanningState } from './survey.ts';
import { UnusedNodeTracker } from './unused.ts';

interface GroupPlan extends Pick<NodeGroupStatus, 'planned' | 'why' | 'heldBy'> {
  /** Each inner list holds alternative changes, of which at most one is applied. */
  readonly changes: PlannedCapacityChange[][];
}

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
  readonly #held = new SlidingWindowMaximum();
  readonly #ledger = new CapacityUsageRecorder();
  readonly #unused = new UnusedNodeTracker();
  #startsMs: number[];
  #timed = new Set<string>();

  constructor(stored: string | undefined) {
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
    const { changes, ...plan }: GroupPlan = !settings.isPlanned
      ? {
          changes: [],
          planned: nodes,
          heldBy: null,
          why: templated(phrase('it is not listed in `capacity.nodes.groups`')),
        }
      : group.control.by === 'agent'
        ? this.#planDirectly(seen, demand)
        : this.#planWithAutoscaler(seen, demand);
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
      unused: this.#unused.check(seen),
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
      memberHour: nodesCostPerHour(seen, 1),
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
        : whyNeeded(demand, least);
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

  /**
   * Plans a node group that an autoscaler controls. The agent only adjusts the minimum size or the reserved nodes, to
   * make room for forecast replicas.
   */
  #planWithAutoscaler(seen: NodeGroupPlanningState, demand: NodeGroupDemand): GroupPlan {
    const { context, group, settings, ceiling } = seen;
    const { control, desired } = group;
    const beyond = extraNodesNeeded(demand, demand.soon);
    const total = beyond > 0 ? demand.occupied.length + beyond : 0;
    const [from, wanted] =
      control.by === 'headroom'
        ? [control.reserved, Math.min(beyond, control.reserved + Math.max(0, ceiling - desired))]
        : [
            group.min,
            Math.max(
              control.by === 'floor' ? control.ownerFloor : 0,
              Math.min(ceiling, Math.max(total, settings.floor)),
            ),
          ];
    // What is held is the total, so that a reserved node is released once it is used and not ordered a second time.
    const used = control.by === 'headroom' ? occupiedNodeUnits(demand) : 0;
    const held = this.#held.next(used + wanted, used + from, context.nowMs, settings.downAfterMs) - used;
    const to = Math.max(wanted, Math.min(from, held));
    const why = beyond > 0 ? whyNeeded(demand, total) : templated(phrase('no further node is expected to be needed'));
    const planned = Math.max(desired, Math.min(ceiling, total));
    return {
      planned,
      why,
      heldBy: total > ceiling ? 'ceiling' : null,
      changes: [nodeReservationChanges(seen, from, to, why)],
    };
  }
}

/** The occupied cores in nodes of the reserved size, since an autoscaler may deliver several of those as one machine. */
function occupiedNodeUnits({ occupied, empty }: NodeGroupDemand): number {
  return empty?.cpuCores ? Math.round(sumBy(occupied, ({ cpuCores }) => cpuCores) / empty.cpuCores) : occupied.length;
}

function whyNeeded({ pending, expected, soon }: NodeGroupDemand, nodes: number): Statement {
  if (pending.length + soon.length === 0) return templated(phrase('the current replicas use {0} nodes'), nodes);
  const template = phrase(
    '{0} nodes are needed for the current replicas, plus {1} forecast, {2} pending and {3} to be moved',
  );
  return templated(template, nodes, expected, pending.length, soon.length - expected);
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
