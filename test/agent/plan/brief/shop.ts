import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { type BriefRequest, briefOf } from '../../../../agent/plan/brief/brief.ts';
import { workloadsOfBrief } from '../../../../agent/plan/brief/workloads-of-brief.ts';
import type { LlmOptions } from '../../../../agent/plan/model/options.ts';
import type { RecordedChange } from '../../../../model/changes/recorded-change.ts';
import type { FieldChange } from '../../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { Incident } from '../../../../model/incident.ts';
import type { Instance, InventoryPart, Workload } from '../../../../model/inventory.ts';
import type { Runbook } from '../../../../model/investigation/runbook.ts';
import type { Observation } from '../../../../model/observation.ts';
import { templated } from '../../../../model/statement.ts';

type Unstamped<One> = One extends Observation ? Omit<One, 'source' | 'observedAtMs'> : never;
export type Seen = Unstamped<Observation>;

export const workload = (id: string): EntityRef => ({ kind: 'workload', id });
export const instance = (id: string): EntityRef => ({ kind: 'instance', id });
export const logged = (id: string, text: string): Seen => ({
  kind: 'log',
  entity: instance(id),
  severity: 'unknown',
  text,
});

const startMs = Date.UTC(2027, 0, 4, 12);

/** A monitor that is fed by hand: `api` and `billing` use `db`, and so do the two replicas of `worker`. */
export class Shop {
  readonly monitor = createMonitor({ clusterId: 'shop' });
  readonly knowledge = createKnowledge();
  readonly analysis = createAnalysis();
  readonly options: { runbooks?: Runbook[]; advice?: LlmOptions } = {};
  readonly workloads: Workload[] = [];
  readonly instances: Instance[] = [];
  more: InventoryPart = {};
  incident: Incident | null = null;
  nowMs = startMs;

  constructor() {
    for (const id of ['api', 'billing', 'worker', 'db']) this.add(id, id === 'worker' ? 2 : 1);
    this.report();
  }

  add(id: string, desired = 1): void {
    const role = id === 'db' ? 'storage' : 'worker';
    this.workloads.push({ id, role, desired, version: 'v1', previousVersion: null, labels: {} });
    for (let n = 1; n <= desired; n += 1)
      this.instances.push({
        ...{ id: `${id}-${n}`, name: `${id}-${n}`, workloadId: id, nodeId: null, state: 'running', ready: true },
        ...{ generation: '1', startedAtMs: 0, restarts: 0, exits: [], networkAttached: true, version: 'v1' },
        ...{ cpuLimitCores: 0.5, memoryLimitBytes: 256 * 2 ** 20, labels: {} },
      });
  }

  report(more: InventoryPart = {}): this {
    this.more = { ...this.more, ...more };
    const edges = ['api', 'billing', 'worker'].map(
      (id) => ({ kind: 'depends-on', from: workload(id), to: workload('db') }) as const,
    );
    const part = { workloads: [...this.workloads], instances: [...this.instances], ...this.more };
    return this.see({ kind: 'inventory', part: { ...part, edges: [...edges, ...(this.more.edges ?? [])] } });
  }

  see(...all: readonly Seen[]): this {
    const stamped = all.map((one) => ({ source: 'engine', observedAtMs: this.nowMs, ...one }) as Observation);
    ingestObservations(this.monitor, this.nowMs, stamped);
    return this;
  }

  /** Lets time pass, and ingests what `each` returns for every step. */
  run(seconds: number, each: (shop: this) => readonly Seen[] = () => [], stepS = 5): this {
    for (let passed = 0; passed < seconds; passed += stepS) {
      this.nowMs += 1_000 * stepS;
      this.see(...each(this));
    }
    return this;
  }

  /** The jobs that a replica of `worker` finished in the last step. */
  jobs(id: string, good: number, bad = 0): Seen {
    const measure = { name: 'jobs_total', source: 'metric', unit: 'jobs' } as const;
    return { kind: 'work', entity: instance(id), measure, fromMs: this.nowMs - 5_000, good, bad };
  }

  change(id: string, fields: readonly FieldChange[], more: Partial<RecordedChange> = {}): this {
    const changes = this.more.recordedChanges ?? [];
    const change: RecordedChange = {
      ...{ id: `C-${changes.length + 1}`, setId: 'S-1', verb: 'updated', entity: workload(id), atMs: this.nowMs },
      ...{ object: { kind: 'Service', namespace: null, name: id }, by: 'deployer', workloadIds: [id], fields },
      ...{ traits: ['setting'], loads: [], ...more },
    };
    return this.report({ recordedChanges: [change, ...changes] });
  }

  open(entity = workload('worker')): this {
    this.incident = {
      ...{ type: 'incident', id: 'INC-0001', atMs: this.nowMs, openedAtMs: this.nowMs, resolvedAtMs: null },
      ...{ state: 'open', severity: 2, title: templated('a guess'), entity, signalIds: [], decisionIds: [] },
    };
    return this;
  }

  brief(request: Partial<BriefRequest> = {}) {
    const { incident, nowMs } = this;
    const { mayRead = () => true } = request;
    const workloadIds = workloadsOfBrief(this, incident, nowMs, mayRead);
    return briefOf(this, { incident, workloadIds, menu: [], mayRead, mayInspect: true, nowMs, ...request });
  }

  /** The lines of one section, without its heading. */
  section(heading: string, request: Partial<BriefRequest> = {}): string {
    const found =
      this.brief(request)
        .text.split('\n\n')
        .find((part) => part.startsWith(heading)) ?? '';
    return found.slice(found.indexOf('\n') + 1);
  }
}
