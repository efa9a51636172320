import type { Condition } from '../../../model/conditions/condition.ts';
import type { EngineCondition } from '../../../model/conditions/engine-condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { deniedByAcl, openTransaction, possiblyAborted, recreatedTopic, throttledByQuota } from './causes/blocked.ts';
import { missingTopic, offsetBeyondEnd, rewoundOffsets, stoppedEarly } from './causes/offsets.ts';
import { churningMembers, harmlessStorm, neverCommitted, stuckRebalance } from './causes/rebalances.ts';
import { expiringRecords, lostRecords } from './causes/retention.ts';
import { hotPartition, idleMembers, lackOfCapacity, laggingMember } from './causes/slow.ts';
import { differingSubscriptions, silentMember, stuckPartition, unassignedPartitions } from './causes/stalled.ts';
import { truncatedLogs, unavailableCoordinators, unavailablePartitions } from './causes/unavailable.ts';
import {
  type ConsumerExplanation,
  consumerCondition,
  firstNames,
  type GroupView,
  type LaggingGroup,
  memberNames,
  ownersOfPartitions,
  partitionNames,
  partitionsOfMembers,
  spanOf,
  totalOf,
} from './explanation.ts';
import type { ConsumerGroupProgress, LogView } from './group-progress.ts';

type Rule<View> = (view: View) => ConsumerExplanation | undefined;
type WriteCheck = { observe(view: LogView): ConsumerExplanation[] };

/* The first rule that fits gives the cause. What the brokers state comes before what is inferred from a pattern. */
const whyStalled: Rule<LaggingGroup>[] = [
  openTransaction,
  deniedByAcl,
  recreatedTopic,
  churningMembers,
  stuckRebalance,
  unassignedPartitions,
  throttledByQuota,
  overloadedMember,
  silentMember,
  stuckPartition,
  possiblyAborted,
];
const whySlow: Rule<LaggingGroup>[] = [
  throttledByQuota,
  churningMembers,
  rewoundOffsets,
  hotPartition,
  laggingMember,
  differingSubscriptions,
  idleMembers,
  lackOfCapacity,
];
const withoutLag: Rule<GroupView>[] = [
  missingTopic,
  neverCommitted,
  offsetBeyondEnd,
  rewoundOffsets,
  harmlessStorm,
  stoppedEarly,
];

/** A reported cause gives way only to a verdict that has held this long, since a rebalance hides the assignments. */
const settleMs = 12_000;

function firstFit<View>(rules: readonly Rule<View>[], view: View): ConsumerExplanation | undefined {
  return rules
    .values()
    .map((rule) => rule(view))
    .find(Boolean);
}

/** A consumer with a backlog works through one partition's fetch at a time. Its other partitions wait, and are not stuck. */
function overloadedMember(view: LaggingGroup): ConsumerExplanation | undefined {
  const owners = ownersOfPartitions(view, view.affected);
  const own = owners.length > 0 ? partitionsOfMembers(view, owners) : view.group.counted;
  const moving = own.filter(({ committedAtMs }) => view.nowMs - (committedAtMs ?? 0) < 30_000);
  return moving.length > 0 && moving.every(({ trend }) => trend !== null) ? firstFit(whySlow, view) : undefined;
}

function explainGroup(view: GroupView): ConsumerExplanation | undefined {
  const { group, nowMs } = view;
  const { stalled, counted, drains } = group;
  const affected =
    stalled.length > 0 ? stalled : counted.filter((one) => one.isFallingBehind(nowMs) && !drains.covers(one.name));
  if (affected.length === 0 || !group.isInUse) return firstFit(withoutLag, view);
  const sinceMs = Math.min(...affected.map((one) => one.stalledSinceMs ?? one.trend!.sinceMs));
  const found = firstFit(stalled.length > 0 ? whyStalled : whySlow, { ...view, affected, sinceMs });
  const lag = templated(
    phrase('lag {0} in {1} of {2} partitions ({3}), for {4}'),
    totalOf(affected, (one) => one.lag),
    affected.length,
    group.counted.length,
    partitionNames(affected),
    spanOf(nowMs - sinceMs),
  );
  return found && { ...found, refines: true, evidence: [...(found.evidence ?? []), lag] };
}

/** Turns what is tracked of groups and topics into conditions: at most one cause for a group, and its losses. */
export class ConsumerDiagnosis {
  readonly #writes: readonly WriteCheck[];
  readonly #causes = new Map<string, { found: ConsumerExplanation; atMs: number }>();
  #sinceMs = new Map<string, number>();
  #explained = new Set<string>();

  constructor(writes: readonly WriteCheck[]) {
    this.#writes = writes;
  }

  explains(id: string): boolean {
    return this.#explained.has(id);
  }

  conditions(groups: ReadonlyMap<string, ConsumerGroupProgress>, log: LogView): Condition[] {
    const views = [...groups].map(([id, group]) => ({ ...log, id, group }));
    for (const id of this.#causes.keys()) if (!groups.has(id)) this.#causes.delete(id);
    const before = this.#sinceMs;
    this.#sinceMs = new Map();
    const lasting = (id: string, all: readonly ConsumerExplanation[]) =>
      all.flatMap((found) => {
        const condition = consumerCondition(id, found);
        const sinceMs = before.get(condition.key) ?? log.nowMs;
        this.#sinceMs.set(condition.key, sinceMs);
        return log.nowMs - sinceMs >= (found.afterMs ?? 0) ? condition : [];
      });
    const causes = [
      ...lasting('', [...unavailableCoordinators(views, log), ...unavailablePartitions(views, log)]),
      ...joinByTransaction(views.flatMap((view) => lasting(view.id, this.#settledCause(view)))),
    ];
    this.#explained = new Set(causes.flatMap(({ entity, explains }) => [entity, ...explains].map(({ id }) => id)));
    // Losses come first, because the agent takes a limited number of conditions from a source.
    return [
      ...views.flatMap((view) =>
        view.group.isInUse ? lasting(view.id, [...lostRecords(view), ...expiringRecords(view)]) : [],
      ),
      ...lasting('', [...truncatedLogs(log), ...this.#writes.flatMap((one) => one.observe(log))]),
      ...causes,
    ];
  }

  #settledCause(view: GroupView): ConsumerExplanation[] {
    const [found, last] = [explainGroup(view), this.#causes.get(view.id)];
    if (last && last.found.type !== found?.type && view.nowMs - last.atMs < settleMs) return [last.found];
    if (found) this.#causes.set(view.id, { found, atMs: view.nowMs });
    else this.#causes.delete(view.id);
    return found ? [found] : [];
  }
}

/** One transaction that blocks several groups is one incident. */
function joinByTransaction(all: readonly Condition[]): Condition[] {
  const blocked = Map.groupBy(
    all.filter(({ type }) => type === 'transaction-hanging'),
    ({ object }) => object.name,
  );
  return all.map((one) => {
    const [first, ...others] = blocked.get(one.object.name) ?? [];
    return one === first ? { ...one, explains: others.map(({ entity }) => entity) } : one;
  });
}

/** The stall itself, which is reported whether or not its cause is known. */
export function stallReports(id: string, group: ConsumerGroupProgress, isExplained: boolean): EngineCondition[] {
  const { stalled } = group;
  if (stalled.length === 0) return [];
  const { members, state } = group.membership;
  return [
    {
      kind: 'consumer-stalled',
      entity: { kind: 'queue', id },
      sinceMs: Math.min(...stalled.map(({ stalledSinceMs }) => stalledSinceMs!)),
      stalled: stalled.length,
      partitions: group.partitionCount,
      lag: totalOf(stalled, ({ lag }) => lag),
      hasMembers: state !== 'Empty',
      detail: [firstNames(stalled.map(({ name, committed }) => `${name}@${committed}`)), memberNames(members)]
        .filter(Boolean)
        .join('; '),
      ...(isExplained && { isExplained }),
      ...(group.isStandalone && { isStandalone: true }),
    },
  ];
}
