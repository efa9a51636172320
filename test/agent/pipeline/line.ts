import type { Condition } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { type Stage, type StageKind, stageEntity } from '../../../model/pipeline/stage.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { metricSample, PollingHarness } from '../polling-harness.ts';

export function stageOf(kind: StageKind, name: string, more: Partial<Stage> = {}): Stage {
  const listedAs = kind === 'consumer-group' ? 'queue' : kind === 'job' || kind === 'connector' ? 'job' : null;
  const entity: EntityRef = listedAs === null ? stageEntity({ kind, name }) : { kind: listedAs, id: name };
  return { kind, name, entity, state: 'running', ...more };
}

export const topic = (name: string) => ({ kind: 'topic', name }) as const;

export function conditionOn(entity: EntityRef, type: string, more: Partial<Condition> = {}): Condition {
  const object = { kind: 'Thing', namespace: null, name: entity.id };
  const summary = verbatimStatement(type);
  return {
    type,
    key: type,
    entity,
    explains: [],
    object,
    reason: null,
    summary,
    evidence: [],
    confidence: 0.9,
    ...more,
  };
}

/** source -> orders -> enriching -> enrich -> enriched -> shipping, at 10 records a second. */
export class Line {
  readonly broken = new Set<string>();
  readonly changes: Record<string, Partial<Stage>> = {};
  readonly hidden = new Set<string>();
  conditions: Condition[] = [];
  complaints: NonNullable<InventoryPart['complaints']> = [];
  replicaGroups: NonNullable<InventoryPart['replicaGroups']> = [];
  otherStages: Stage[] = [];
  isReachable = true;
  readonly harness: PollingHarness;
  readonly #totals = { source: 0, enrich: 0, shipping: 0 };

  constructor(slos: readonly Slo[] = [], options: { withPlaybooks?: boolean } = {}) {
    this.harness = new PollingHarness((_, nowMs) => this.#poll(nowMs), slos, options);
  }

  /** Each incident as `entity cause resolution`. */
  after(seconds: number): string[] {
    const { incidents, diagnoses } = this.harness.run(seconds).agent.knowledge;
    return [...incidents.values()].map(
      ({ id, entity, resolution = 'open' }) => `${entity.id} ${diagnoses.get(id)?.causes[0]?.kind} ${resolution}`,
    );
  }

  #poll(nowMs: number) {
    const totals = this.#totals;
    if (!this.broken.has('source')) totals.source += 30;
    if (!this.broken.has('enrich')) totals.enrich = totals.source;
    if (!this.broken.has('shipping')) totals.shipping = totals.enrich;
    const group = (name: string, of: string, end: number, total: number) =>
      stageOf('consumer-group', name, {
        reads: [topic(of)],
        out: { total },
        backlog: end - total,
        reportsStalls: true,
      });
    const groups = [
      group('enriching', 'orders', totals.source, totals.enrich),
      group('shipping', 'enriched', totals.enrich, totals.shipping),
    ];
    const flow = { total: totals.enrich };
    const reads = [topic('orders'), { kind: 'consumer-group', name: 'enriching' } as const];
    const stages = [
      stageOf('connector', 'source', { writes: [topic('orders')] }),
      stageOf('topic', 'orders', { in: { total: totals.source } }),
      stageOf('job', 'enrich', { reads, writes: [topic('enriched')], in: flow, out: flow }),
      stageOf('topic', 'enriched', { in: flow }),
      ...groups,
      ...this.otherStages,
    ];
    const stall = {
      kind: 'consumer-stalled',
      sinceMs: nowMs,
      stalled: 1,
      partitions: 1,
      hasMembers: true,
      detail: '',
    } as const;
    const stalls = groups.flatMap(({ entity, backlog: lag = 0 }) => (lag < 600 ? [] : { ...stall, entity, lag }));
    const part: InventoryPart = {
      stages: stages.flatMap((one) => (this.hidden.has(one.name) ? [] : { ...one, ...this.changes[one.name] })),
      queues: groups.map(({ name: id }) => ({ id, kind: 'consumer-group', consumerPaused: false })),
      jobs: ['source', 'enrich'].map((id) => ({ id, workloadId: '', state: 'running', attempts: 1 })),
      replicaGroups: this.replicaGroups,
      conditions: this.conditions,
      complaints: [...stalls, ...this.complaints],
    };
    const samples = groups.map(({ entity, backlog }) => metricSample(entity, 'queue.depth', backlog!));
    return this.isReachable ? { part, samples } : null;
  }
}
