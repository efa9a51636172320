import type { CapacityRecord, CapacityStatus } from '../../../model/capacity/capacity.ts';
import { scaleCost } from '../../../model/capacity/cost.ts';
import type { Queue } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { matchesNamePattern, type WarmUpSettings } from '../../policy/capacity-schema.ts';
import { type CapacityContext, sumBy } from '../capacity-context.ts';
import { CapacityUsageRecorder } from '../ledger.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import { replicaCostPerHour } from '../prices.ts';
import {
  type ColdStartQuery,
  forecastColdStarts,
  trafficHistoryDaysMin,
  upcomingWarmWindows,
} from './cold-start-forecast.ts';
import type { TrafficHistory, TrafficSpan } from './traffic-history.ts';
import { idleAfterMsOf, type ServerlessRevision, ServerlessTrafficTracker } from './traffic-watch.ts';

/** Replicas stay warm between two warm-ups that are closer than this, because restarting them would cost more. */
const bridgeMs = 5 * 60_000;
/** If an operator changes a minimum replica count that the agent raised, warm-ups pause for this long. */
const overrideQuietMs = 3_600_000;
const windowsEveryMs = 3_600_000;

/**
 * The size of a warm-up. `needed` replicas would serve the expected traffic; `affordable` is the most whose idle time
 * the policy accepts.
 */
interface WarmUp {
  readonly needed: number;
  readonly affordable: number;
  readonly why: Statement;
}

const none = (why: Statement): WarmUp => ({ needed: 0, affordable: 0, why });

/** Plans warm-ups for one serverless service listed in the policy, across all its revisions. */
export class ServerlessPlanner {
  readonly id: string;
  readonly traffic: ServerlessTrafficTracker;
  readonly #ledger = new CapacityUsageRecorder();
  #queues: readonly Queue[] = [];
  #planned: { readonly replicas: number; readonly sinceMs: number } | null = null;
  #windows: { readonly key: string; readonly all: readonly TrafficSpan[] } | null = null;

  constructor(id: string, history: TrafficHistory) {
    this.id = id;
    this.traffic = new ServerlessTrafficTracker(history);
  }

  /** Records the service's current traffic. Called on every pass of the control loop. */
  watch(context: CapacityContext, revisions: readonly ServerlessRevision[], { load, acts }: WarmUpSettings): void {
    if (revisions.some(({ serverless }) => serverless.isOverridden))
      this.traffic.history.overriddenAtMs = context.nowMs;
    this.traffic.watch(context, revisions, { series: load, queues: this.#queues }, acts ? null : this.#planned);
  }

  /** Decides how many replicas of each revision to keep warm. Called once per planning period. */
  plan(
    context: CapacityContext,
    revisions: readonly ServerlessRevision[],
    wanted: WarmUpSettings,
    queues: readonly Queue[],
  ) {
    const { nowMs, policy } = context;
    const { history, startUpMs, isQueried } = this.traffic;
    this.#queues = queues;
    const query = { history, leadMs: startUpMs + policy.period, idleAfterMs: idleAfterMsOf(revisions) };
    const reason = this.#warmUpBlocker(context, revisions, wanted);
    const warmUp = reason === null ? this.#warmUp(context, revisions, wanted, query) : none(reason);
    const shares = replicasByRevision(warmUp, revisions);
    const replicas = sumBy([...shares.values()], Number);
    this.#planned = replicas === 0 ? null : { replicas, sinceMs: this.#planned?.sinceMs ?? nowMs };
    const changes = revisions.flatMap((revision) => {
      const to = wanted.acts ? (shares.get(revision.id) ?? 0) : 0;
      const why = revision.serverless.trafficShare > 0 ? warmUp.why : statement('revision-without-traffic');
      const costPerHour = scaleCost(replicaCostPerHour(context, history.size), to - revision.serverless.warm);
      return to === revision.serverless.warm
        ? []
        : {
            ...keepWarmChange(revision, to, why),
            costPerHour,
            ...(to > revision.serverless.warm && { readyWithinMs: readyWithinMsOf(history) }),
            ...(to > 0 && isQueried && { trust: 'queried' as const }),
          };
    });
    const windows = reason === null ? this.#windowsAhead(query, nowMs, wanted.worthMs) : [];
    return { changes, records: this.#record(context, revisions, wanted, warmUp.why, windows) };
  }

  #warmUpBlocker(
    { nowMs }: CapacityContext,
    revisions: readonly ServerlessRevision[],
    { load }: WarmUpSettings,
  ): Statement | null {
    const { history, isMeasured } = this.traffic;
    const main = byTraffic(revisions)[0]!.serverless;
    if (main.blocked !== undefined) return statement(`warm-up-${main.blocked}`, { platform: main.platform });
    const untilMs = (history.overriddenAtMs ?? Number.NEGATIVE_INFINITY) + overrideQuietMs;
    if (nowMs < untilMs) return statement('minimum-overridden', { untilMs });
    if (main.trafficShare === 0) return statement('revision-without-traffic');
    if (main.ownerMin > 0 || !history.hasScaledToZero) return statement('not-scaled-to-zero');
    // Do not warm up without a traffic metric. The only sign of traffic is then a scale-up from zero, and that never
    // happens while a replica is kept warm.
    return load === undefined && isMeasured !== true ? statement('traffic-unmeasured') : null;
  }

  #warmUp(
    { nowMs, policy }: CapacityContext,
    revisions: readonly ServerlessRevision[],
    wanted: WarmUpSettings,
    query: ColdStartQuery,
  ): WarmUp {
    const { worthMs, perMember, busyRatio, ceiling } = wanted;
    const sized = (load: number) => Math.max(1, perMember === undefined ? 1 : Math.ceil(load / perMember / busyRatio));
    const isWarm = this.#planned !== null || revisions.some(({ serverless }) => serverless.warm > 0);
    const { idleMsEach, peak, coldStarts, days } = (isWarm ? [nowMs, nowMs + bridgeMs] : [nowMs])
      .map((atMs) => forecastColdStarts(query, atMs))
      .reduce((now, soon) => (now.idleMsEach <= worthMs || soon.idleMsEach > worthMs ? now : soon));
    const event = policy.events.find(
      ({ at, lasts: durationMs, workloads }) =>
        at <= nowMs + query.leadMs + policy.period &&
        nowMs < at + durationMs &&
        (workloads?.some((name) => matchesNamePattern(this.id, name)) ?? true),
    );
    if (event !== undefined) {
      const baseline = Math.max(peak, query.history.bursts.at(-1)?.peak ?? 0);
      return {
        needed: sized(event.load * baseline),
        affordable: ceiling,
        why: statement('warm-for-event', { why: event.why }),
      };
    }
    if (days < trafficHistoryDaysMin && idleMsEach > worthMs)
      return none(statement('no-traffic-history', { days: trafficHistoryDaysMin }));
    if (!Number.isFinite(idleMsEach)) return none(statement('no-cold-start-expected'));
    const values = { coldStarts, days, idleMs: idleMsEach, worthMs };
    if (idleMsEach > worthMs) return none(statement('warm-up-too-costly', values));
    const affordable = Math.min(ceiling, Math.floor(worthMs / idleMsEach));
    // Never lower the replica count during a warm-up, because that would restart the remaining replicas.
    const retained = Math.min(ceiling, this.#planned?.replicas ?? 0);
    return {
      needed: Math.max(retained, sized(peak)),
      affordable: Math.max(retained, affordable),
      why: statement('warm-up-pays', values),
    };
  }

  #windowsAhead(query: ColdStartQuery, nowMs: number, worthMs: number): readonly TrafficSpan[] {
    const key = `${Math.floor(nowMs / windowsEveryMs)} ${worthMs}`;
    if (this.#windows?.key !== key) this.#windows = { key, all: upcomingWarmWindows(query, nowMs, worthMs) };
    return this.#windows.all.filter(({ toMs }) => toMs > nowMs).slice(0, 24);
  }

  #record(
    context: CapacityContext,
    revisions: readonly ServerlessRevision[],
    { acts, perMember, busyRatio, ceiling, load: series }: WarmUpSettings,
    why: Statement,
    windows: readonly TrafficSpan[],
  ): CapacityRecord[] {
    const { history, load, startUpMs } = this.traffic;
    const [members, starts] = [sumBy(revisions, ({ desired }) => desired), history.startsMs.length];
    const used = revisions.filter(({ serverless }) => serverless.trafficShare + serverless.warm > 0);
    const status: CapacityStatus = {
      acts,
      cover: '',
      basis: 'forecast',
      why,
      members,
      planned: this.#planned?.replicas ?? 0,
      hasAutoscaler: true,
      load,
      unit: `${series ?? 'messages'}/s`,
      model: {
        perMember: perMember ?? null,
        latencyMs: null,
        startUpMs: starts === 0 ? null : startUpMs,
        usefulMax: null,
        evidence: [
          starts === 0
            ? statement('start-up-unknown', { assumedMs: startUpMs })
            : statement('starts-in', { startUpMs, starts }),
        ],
      },
      sizing: { perMember: perMember ?? null, busyRatio, partitions: null, zones: 1, floor: 0, ceiling },
      hours: [],
      serverless: { platform: revisions[0]!.serverless.platform, workloadIds: used.map(({ id }) => id), windows },
    };
    return this.#ledger.record(context, {
      entity: { kind: 'workload', id: this.id },
      status,
      had: { members, isShort: false },
      would: {},
      missesSlo: false,
      memberHour: replicaCostPerHour(context, history.size),
      serverless: this.traffic.take(),
    });
  }
}

/** Three times the slowest recent start. Before any was measured, a Deployment's default progress deadline. */
const readyWithinMsOf = ({ startsMs }: TrafficHistory): number =>
  startsMs.length === 0 ? 600_000 : Math.max(180_000, 3 * Math.max(...startsMs));

const byTraffic = (revisions: readonly ServerlessRevision[]): ServerlessRevision[] =>
  revisions.toSorted((a, b) => b.serverless.trafficShare - a.serverless.trafficShare);

/**
 * Distributes warm replicas over revisions. Each revision with traffic gets at least one, largest share first, up to
 * the affordable total.
 */
function replicasByRevision(
  { needed, affordable }: WarmUp,
  revisions: readonly ServerlessRevision[],
): ReadonlyMap<string, number> {
  const open = byTraffic(revisions).filter(
    ({ serverless: { trafficShare, ownerMin, blocked } }) =>
      trafficShare > 0 && ownerMin === 0 && blocked === undefined,
  );
  const total = Math.min(affordable, Math.max(needed, open.length));
  let left = total;
  return new Map(
    open.map(({ id, serverless: { trafficShare, max } }, index) => {
      const forOthers = open.length - index - 1;
      const fair = Math.max(1, Math.min(Math.ceil(total * trafficShare), left - forOthers));
      const replicas = Math.min(left, fair, max ?? fair);
      left -= replicas;
      return [id, replicas];
    }),
  );
}

/** Builds the change that sets a revision's warm replicas. A warm-up succeeds only once they are ready. */
export function keepWarmChange(
  { id, serverless }: ServerlessRevision,
  to: number,
  why: Statement,
): PlannedCapacityChange {
  return {
    name: to > serverless.warm ? 'warm-up' : 'end-warm-up',
    actions: [{ name: 'workload.keep-warm', target: { kind: 'workload', id }, params: { to } }],
    why,
    expect: [
      `workload.warm(target.id) == ${to}.0`,
      ...(to > serverless.warm
        ? [`workload.desired(target.id) >= ${to}.0`, `workload.ready(target.id) >= ${to}.0`]
        : []),
    ],
  };
}
