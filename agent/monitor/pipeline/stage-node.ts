import type { Stage } from '../../../model/pipeline/stage.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { FlowHistory, type StoredFlow } from './flow-history.ts';
import { pauseLimitMs, scheduledPauseEndMs } from './schedule.ts';

/** A smaller backlog may be transaction markers, which are never delivered. */
const backlogMin = 1_000;
/** Neighbours are polled at different times, so the last record may seem to leave before it arrives. */
const pollSkewMs = 10_000;
const errorShareMin = 0.1;

/** A stage with its neighbours and its history. */
export class StageNode {
  stage: Stage;
  readonly source: string;
  readonly trust: TrustLevel;
  upstream: StageNode[] = [];
  downstream: StageNode[] = [];
  readonly input = new FlowHistory();
  /** What the stage passes on; for a topic or an output, what arrives. */
  readonly delivery: FlowHistory;
  readonly errors = new FlowHistory();
  /** For how long it has had records to deliver since its last delivery. */
  fedMs = 0;
  /** Since when far more of its records have failed than usual. */
  failingSinceMs: number | null = null;
  usualErrorShare = 0;
  #errorSpanMs = 0;
  #hasOwnCounter = false;
  /** 0 for a topic or group that only another stage's link names. */
  listedAtMs = 0;

  constructor(stage: Stage, source: string, trust: TrustLevel, stored?: StoredFlow) {
    this.stage = stage;
    this.source = source;
    this.trust = trust;
    this.delivery = new FlowHistory(stored);
  }

  get isStore(): boolean {
    return this.stage.kind === 'topic' || this.stage.kind === 'output';
  }

  /** False once the integration lists it without its counter, as when a partition has no leader. */
  get isMeasured(): boolean {
    return this.delivery.atMs !== null && this.listedAtMs - this.delivery.atMs <= 2 * minuteMs;
  }

  get errorShare(): number {
    const errors = this.errors.perS ?? 0;
    return errors === 0 ? 0 : Math.min(1, errors / (this.input.perS || errors + (this.delivery.perS ?? 0)));
  }

  /** Time since the last delivery; null if unknown. */
  get freshnessMs(): number | null {
    const { deliveredAtMs } = this.stage;
    if (Number.isFinite(deliveredAtMs)) return Math.max(0, this.listedAtMs - deliveredAtMs!);
    return this.delivery.movedAtMs === this.delivery.stillSinceMs ? this.watchedQuietMs : null;
  }

  /** For how long it is known to have delivered nothing. A stage that does not run needs no counter to show that. */
  get watchedQuietMs(): number | null {
    const { atMs, stillSinceMs } = this.delivery;
    const isOff = ({ stage }: StageNode) => stage.state !== 'running';
    const hasNoWriter = this.stage.kind === 'output' && this.upstream.length > 0 && this.upstream.every(isOff);
    if (atMs !== null && (isOff(this) || hasNoWriter)) return this.listedAtMs - stillSinceMs;
    return this.isMeasured ? atMs! - stillSinceMs : null;
  }

  /** How long it may deliver nothing; null while its rhythm is unknown. */
  get pauseLimitMs(): number | null {
    const learnedMs = pauseLimitMs(this.delivery.schedule, this.delivery.quietSinceMs);
    return learnedMs && Math.max(learnedMs, 2 * (this.stage.intervalMs || 0));
  }

  get dueAtMs(): number | null {
    const [{ schedule, quietSinceMs }, limitMs] = [this.delivery, this.pauseLimitMs];
    return limitMs && Math.max(quietSinceMs + limitMs, scheduledPauseEndMs(schedule, quietSinceMs) ?? 0);
  }

  observe(stage: Stage, observedAtMs: number): void {
    this.stage = stage;
    this.listedAtMs = observedAtMs;
    const atMs = Number.isFinite(stage.measuredAtMs) ? Math.min(stage.measuredAtMs!, observedAtMs) : observedAtMs;
    const isRunning = stage.state === 'running';
    if (!this.isStore) this.input.observe(stage.in, atMs, isRunning);
    const delivered = this.isStore ? (stage.in ?? stage.out) : stage.out;
    this.#hasOwnCounter ||= delivered !== undefined;
    this.delivery.observe(delivered, atMs, isRunning);
    this.errors.observe(stage.errors, atMs, isRunning);
    if (stage.errors === undefined) this.failingSinceMs = null;
    else if (this.errors.stepMs > 0) this.#weighErrors(atMs);
  }

  /** Call once all stages of a snapshot are observed. */
  balance(): void {
    this.#measureByNeighbours();
    const { quietMs, stepMs } = this.delivery;
    if (quietMs === 0) this.fedMs = 0;
    else if (stepMs > 0 && this.#isFed()) this.fedMs += stepMs;
    else if (quietMs > minuteMs && this.delivery.movedAtMs !== null)
      this.delivery.isPauseImposed ||= this.feeders().some((one) => one.#isOutOfRhythm());
  }

  /** The nearest measured stages before it. A job's consumer group only records how far the job has read. */
  feeders(): StageNode[] {
    const before = this.upstream.flatMap((one) =>
      !this.isStore && one.stage.kind === 'consumer-group' ? one.upstream : one,
    );
    // A writer that fell silent long before its topic did is not what filled it.
    const hasFilled = ({ delivery }: StageNode) =>
      delivery.movedAtMs !== null && delivery.movedAtMs >= this.delivery.quietSinceMs - (this.pauseLimitMs ?? 0);
    return before.filter((one) => one.delivery.atMs !== null && (!this.isStore || hasFilled(one)));
  }

  get hasBacklog(): boolean {
    return (this.stage.backlog ?? 0) >= backlogMin;
  }

  /** Unlike `hasBacklog`, it counts a small backlog too, if that arrived after the last delivery. */
  get hasUnreadRecords(): boolean {
    const isLater = ({ movedAtMs }: FlowHistory) => (movedAtMs ?? 0) > this.delivery.quietSinceMs + pollSkewMs;
    const inputs = [this.input, ...this.feeders().map(({ delivery }) => delivery)];
    return this.hasBacklog || ((this.stage.backlog ?? 0) > 0 && inputs.some(isLater));
  }

  #isOutOfRhythm(): boolean {
    const { stage, delivery } = this;
    return stage.state !== 'running' || delivery.isPauseImposed || delivery.quietMs >= (this.pauseLimitMs ?? Infinity);
  }

  #isFed(): boolean {
    const isCurrent = (flow: FlowHistory) =>
      flow.movedAtMs! > this.delivery.quietSinceMs + pollSkewMs &&
      flow.isFlowing &&
      this.listedAtMs - flow.atMs! <= minuteMs;
    if (!this.isStore && (this.hasBacklog || isCurrent(this.input))) return true;
    return this.feeders().some(({ delivery }) => isCurrent(delivery));
  }

  /** Without a counter, a writer is measured by its topics, a sink connector by its group, an output by its writers. */
  #measureByNeighbours(): void {
    if (this.#hasOwnCounter || this.stage.kind === 'topic' || this.stage.kind === 'consumer-group') return;
    const topics = this.downstream.filter(({ stage }) => stage.kind === 'topic');
    const groups = this.upstream.filter(({ stage }) => stage.kind === 'consumer-group');
    const flows = (
      this.isStore ? this.upstream : groups.length > 0 && this.stage.kind === 'connector' ? groups : topics
    )
      .filter(({ trust, delivery }) => trust === this.trust && delivery.atMs !== null)
      .map(({ delivery }) => delivery);
    if (flows.length === 0) return;
    const total = flows.reduce((sum, flow) => sum + (flow.total ?? flow.count), 0);
    const atMs = flows.reduce((oldest, flow) => Math.min(oldest, flow.atMs!), this.listedAtMs);
    this.delivery.observe({ total }, atMs, this.stage.state === 'running');
  }

  #weighErrors(atMs: number): void {
    const { errorShare: share, errors } = this;
    // Without a baseline, only the failure of nearly all records is a fault.
    const limit = this.#errorSpanMs < minuteMs ? 0.9 : Math.min(0.9, Math.max(errorShareMin, 5 * this.usualErrorShare));
    this.failingSinceMs = share >= limit ? (this.failingSinceMs ?? atMs) : null;
    if (this.failingSinceMs !== null || !this.delivery.isFlowing) return;
    this.#errorSpanMs = Math.min(hourMs, this.#errorSpanMs + errors.stepMs);
    this.usualErrorShare += (share - this.usualErrorShare) * Math.min(1, errors.stepMs / this.#errorSpanMs);
  }
}

/** The stages that lie before or behind one, nearest first. The walk ends at a stage that `passes` rejects. */
export function stagesFrom(
  start: StageNode,
  direction: 'upstream' | 'downstream',
  passes: (node: StageNode) => boolean = () => true,
): StageNode[] {
  const seen = new Set([start]);
  for (const node of seen) for (const next of node[direction]) if (passes(next)) seen.add(next);
  return [...seen].slice(1);
}
