import type { Exit, InstanceState } from '../../model/inventory.ts';
import type { Columns } from './columns.ts';
import type { NodeSpec, WorkloadSpec } from './spec.ts';

/*
 * An instance, the node that it runs on, the workload that it belongs to and what the consumer group of a queue knows of
 * it: each refers to the others.
 */

/** What a tick moves on every instance. */
export const instanceColumns = [
  'nodeRow',
  'cpuLimitCores',
  'memoryLimitBytes',
  'memoryBytes',
  'cpuRatio',
  'busyCoreMs',
  'completed',
  'durationMs',
  'credit',
  'slots',
  'jobCoreMs',
] as const;
export type InstanceColumns = Columns<(typeof instanceColumns)[number]>;

/** One instance of a workload. The rules that move it are in `instances.ts` and `work.ts`. */
export class SimInstance {
  // What every tick reads comes first.
  /** Its row in the columns; it takes a new one where it moves. */
  row: number;
  state: InstanceState = 'stopped';
  networkAttached = true;
  /** What the consumer group of its queue knows of it; null while it is no member. */
  membership: SimConsumer | null = null;
  /** Processes that it has had. */
  starts = 0;
  /** Its row in the scatter of service times. */
  readonly noiseRow: number;
  ready = false;
  failedChecks = 0;
  /** Somebody removed it from the engine, which lists it no more; its place is still wanted. */
  vacant = false;
  /** Starts that the engine made by itself, after the process had ended. */
  engineStarts = 0;
  /** When the engine will start it again by itself; null where it will not. */
  startsAgainAtMs: number | null = null;
  /** Scaled away: nothing of it is left, whoever still refers to it. */
  removed = false;
  node: SimNode;
  version: string;
  readonly workload: SimWorkload;
  readonly id: string;
  generation = 1;
  startedAtMs: number;
  exitCode: number | null = null;
  /** The newest last. */
  exits: readonly Exit[] = [];
  restarts = 0;
  errors = 0;
  readonly #columns: InstanceColumns;

  constructor(
    columns: InstanceColumns,
    made: {
      readonly id: string;
      readonly workload: SimWorkload;
      readonly node: SimNode;
      readonly nowMs: number;
      readonly noiseRow: number;
    },
  ) {
    this.#columns = columns;
    this.row = columns.addRow();
    this.id = made.id;
    this.workload = made.workload;
    this.node = made.node;
    this.version = made.workload.version;
    this.startedAtMs = made.nowMs;
    this.noiseRow = made.noiseRow;
    columns.of.nodeRow[this.row] = made.node.row;
    this.cpuLimitCores = made.workload.cpuLimitCores;
    this.memoryLimitBytes = made.workload.memoryLimitBytes;
    columns.of.durationMs[this.row] = made.workload.spec.serviceMs;
  }

  get workloadId(): string {
    return this.workload.id;
  }

  get nodeId(): string {
    return this.node.id;
  }

  /** Puts it on another node, behind all that is there: what a node is asked for is summed in the order of rows. */
  moveTo(node: SimNode): void {
    this.node.tenants.delete(this);
    const left = this.row;
    this.row = this.#columns.addRow(left);
    for (const column of Object.values(this.#columns.of)) column[left] = 0;
    this.#columns.of.memoryLimitBytes[left] = Number.POSITIVE_INFINITY;
    this.node = node;
    this.#columns.of.nodeRow[this.row] = node.row;
    node.tenants.add(this);
  }

  get cpuLimitCores(): number {
    return this.#columns.of.cpuLimitCores[this.row]!;
  }
  set cpuLimitCores(value: number) {
    this.#columns.of.cpuLimitCores[this.row] = value;
  }

  get memoryLimitBytes(): number {
    return this.#columns.of.memoryLimitBytes[this.row]!;
  }
  set memoryLimitBytes(value: number) {
    this.#columns.of.memoryLimitBytes[this.row] = value;
  }

  get memoryBytes(): number {
    return this.#columns.of.memoryBytes[this.row]!;
  }
  set memoryBytes(value: number) {
    this.#columns.of.memoryBytes[this.row] = value;
  }

  get cpuRatio(): number {
    return this.#columns.of.cpuRatio[this.row]!;
  }
  set cpuRatio(value: number) {
    this.#columns.of.cpuRatio[this.row] = value;
  }

  /** Busy core-ms of the last tick. */
  get busyCoreMs(): number {
    return this.#columns.of.busyCoreMs[this.row]!;
  }
  set busyCoreMs(value: number) {
    this.#columns.of.busyCoreMs[this.row] = value;
  }

  get completed(): number {
    return this.#columns.of.completed[this.row]!;
  }
  set completed(value: number) {
    this.#columns.of.completed[this.row] = value;
  }

  /** Mean service time of recent items. */
  get durationMs(): number {
    return this.#columns.of.durationMs[this.row]!;
  }
  set durationMs(value: number) {
    this.#columns.of.durationMs[this.row] = value;
  }

  /** Fraction of an item left over from the last tick. */
  get credit(): number {
    return this.#columns.of.credit[this.row]!;
  }
  set credit(value: number) {
    this.#columns.of.credit[this.row] = value;
  }

  /** Items that it can take in this tick. */
  get slots(): number {
    return this.#columns.of.slots[this.row]!;
  }
  set slots(value: number) {
    this.#columns.of.slots[this.row] = value;
  }

  /** Core-ms of job tasks that the instance does in this tick, ahead of the queue. */
  get jobCoreMs(): number {
    return this.#columns.of.jobCoreMs[this.row]!;
  }
  set jobCoreMs(value: number) {
    this.#columns.of.jobCoreMs[this.row] = value;
  }
}

/** What a tick moves on every node. */
export const nodeColumns = [
  'cpuCores',
  'powered',
  'parked',
  'busyCoreMs',
  'demandRatio',
  'cpuRatio',
  'throttle',
  'memoryBytes',
  'temperatureC',
  'powerW',
  'isDiskFull',
] as const;
export type NodeColumns = Columns<(typeof nodeColumns)[number]>;

/** A node. The rules that move it are in `nodes.ts`. */
export class SimNode {
  readonly row: number;
  readonly id: string;
  readonly spec: NodeSpec;
  readonly zoneId: string;
  readonly siteId: string;
  cordoned = false;
  /** The cloud has taken it away. It stays in the state, because rows are only added. */
  isTerminated = false;
  bootedAtMs: number;
  #diskUsedBytes: number;
  /** Part of `diskUsedBytes` that lies in declared, reclaimable paths. */
  reclaimableBytes: number;
  diskErrors = 0;
  networkErrors = 0;
  /** What is placed on it, whether it runs or not. */
  readonly tenants = new Set<SimInstance>();
  readonly #columns: NodeColumns;

  constructor(columns: NodeColumns, spec: NodeSpec, siteId: string, nowMs: number) {
    this.#columns = columns;
    this.row = columns.addRow();
    this.id = spec.id;
    this.spec = spec;
    this.zoneId = spec.zone;
    this.siteId = siteId;
    this.bootedAtMs = nowMs;
    this.#diskUsedBytes = Math.round(spec.diskBytes * 0.35);
    this.reclaimableBytes = Math.round(spec.diskBytes * 0.05);
    columns.of.cpuCores[this.row] = spec.cpuCores;
    columns.of.powered[this.row] = 1;
    columns.of.throttle[this.row] = 1;
  }

  get powered(): boolean {
    return this.#columns.of.powered[this.row] === 1;
  }
  set powered(on: boolean) {
    this.#columns.of.powered[this.row] = on ? 1 : 0;
  }

  get parked(): boolean {
    return this.#columns.of.parked[this.row] === 1;
  }
  set parked(on: boolean) {
    this.#columns.of.parked[this.row] = on ? 1 : 0;
  }

  get diskUsedBytes(): number {
    return this.#diskUsedBytes;
  }
  set diskUsedBytes(bytes: number) {
    this.#diskUsedBytes = bytes;
    this.#columns.of.isDiskFull[this.row] = bytes >= this.spec.diskBytes ? 1 : 0;
  }

  get cpuRatio(): number {
    return this.#columns.of.cpuRatio[this.row]!;
  }

  /** Asked of its cores in the last tick; above 1 they are contended. */
  get demandRatio(): number {
    return this.#columns.of.demandRatio[this.row]!;
  }

  /** Stretch of service time by heat: 1 or 2. */
  get throttle(): number {
    return this.#columns.of.throttle[this.row]!;
  }

  get memoryBytes(): number {
    return this.#columns.of.memoryBytes[this.row]!;
  }

  get temperatureC(): number {
    return this.#columns.of.temperatureC[this.row]!;
  }

  get powerW(): number {
    return this.#columns.of.powerW[this.row]!;
  }
}

export interface SimWorkload {
  readonly id: string;
  readonly spec: WorkloadSpec;
  desired: number;
  version: string;
  previousVersion: string | null;
  cpuLimitCores: number;
  memoryLimitBytes: number;
  /** What each version does to work: shares of items that fail and factors on service time and memory. */
  readonly traits: Map<string, VersionTraits>;
  shedRatio: number;
  /** Share of its capacity that callers used in the last tick. */
  loadRatio: number;
  /** Calls of this tick by workloads that depend on it. */
  calls: number;
  nextOrdinal: number;
  /** In the order in which they were created. */
  readonly instances: SimInstance[];
}

export interface VersionTraits {
  readonly errorRatio: number;
  readonly serviceFactor: number;
  readonly leakBytesPerMs: number;
  /** How long each process lives; null: for ever. */
  readonly livesMs: number | null;
}

export interface SimConsumer {
  readonly instance: SimInstance;
  heardAtMs: number;
  workedAtMs: number;
  /** Which start of the instance joined: a newer process is another member. */
  readonly start: number;
  /** Where in the partitions' `readOrder` those stand that it reads. */
  readsFrom: number;
  readsTo: number;
}
