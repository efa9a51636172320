import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { parseAccessLine } from '../../model/logs/access-line.ts';
import { type Progress, progressIn } from '../../model/logs/progress-lines.ts';
import type { ActivityReading, LogLine, MetricSample } from '../../model/observation.ts';
import { isHealthPath } from '../../model/telemetry/http-work.ts';
import type { TrustLevel } from '../../model/telemetry/trust.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { type Meter, periodAt, Tally } from './activity/meter.ts';
import { WorkloadActivity } from './activity/workload-activity.ts';
import { indexInventory } from './inventory-index.ts';

const lineCharsMax = 500;
const migration =
  /migrat(e|ion|ing)|alembic|flyway|liquibase|\b(alter|drop|rename) (table|column)\b|\b(upgrad|convert)\w* (the )?(schema|database|data|format)|schema (change|upgrade|update)|\bapplying \w+\.\d{4}_|\brunning (upgrade|changeset)\b|\bupdating (the )?(database )?schema|\b(applying|applied|ok) +\S+\.sql\b/i;
const nothingMigrated = /\bno (pending |new )?migrations?\b|nothing to migrate/gi;

export const mentionsMigration = (text: string): boolean =>
  migration.test(text) && migration.test(text.replace(nothingMigrated, ''));

/** The name by which a command probe marks its own jobs, accounts and requests. */
const probeMark = /homeostat[-_]probe/;

function isHealthCheck(text: string): boolean {
  const { path = '', userAgent = '' } = parseAccessLine(text) ?? {};
  return isHealthPath(path) || userAgent.startsWith('kube-probe');
}

const workloadsMax = 2_000;
const microsecondsPerS = 1e6;

const runningIdsOf = memoizeWeak((members: readonly Instance[]): string[] =>
  members.filter(({ state }) => state === 'running').map(({ id }) => id),
);

/** An instance that an engine lists, with all replicas of its workload that run. */
function replicaOf(entity: EntityRef, inventory: Inventory | null) {
  const index = inventory && entity.kind === 'instance' ? indexInventory(inventory) : undefined;
  const instance = index?.instances.get(entity.id);
  const members = instance && index?.instancesOfWorkload.get(instance.workloadId);
  return instance && members && { instance, replicaIds: runningIdsOf(members) };
}

/** What processes have been seen to do. The log text here never lets a plan run unattended. */
export class Activity {
  /** Those of the last minute, oldest first. */
  readonly readings = new Map<EntityKey, ActivityReading[]>();
  /** The last line that was neither an error nor about a health check. */
  readonly loggedAtMs = new Map<EntityKey, number>();
  /** The last line that a hung process would not write. */
  readonly progress = new Map<EntityKey, { readonly atMs: number; readonly kind: Progress }>();
  /** The last line of any kind that was not pushed, by workload. It shows that the agent can read that log. */
  readonly heardAtMs = new Map<EntityKey, number>();
  /** The last line that mentioned a migration, by workload, since its instance may be replaced. */
  readonly migratedAtMs = new Map<EntityKey, number>();
  /** The same for all that an engine does not list as an instance, such as a container that runs once. */
  unlistedMigration: { readonly id: string; readonly atMs: number } | undefined;

  /** The workloads whose logs an engine reads. */
  readonly workloads = new Map<EntityKey, WorkloadActivity>();
  /** The requests or jobs that a workload's trusted SLIs have counted. It reaches back further than their own history. */
  readonly counted = new Map<EntityKey, Meter>();

  of(workloadId: string): WorkloadActivity | undefined {
    return this.workloads.get(`workload/${workloadId}`);
  }

  /** Whether a workload's log is read: a line has come, or its engine has vouched that there was none. */
  readsLogOf(workloadId: string): boolean {
    return this.of(workloadId) !== undefined || this.heardAtMs.has(`workload/${workloadId}`);
  }

  addReading(reading: ActivityReading, inventory: Inventory | null, nowMs: number): void {
    const key = entityKey(reading.entity);
    const earlier = this.readings.get(key) ?? [];
    this.#meter(reading, earlier.at(-1), inventory, nowMs);
    if (reading.cpuCores === undefined && reading.ioBytes === undefined) return;
    const isRecent = ({ observedAtMs }: ActivityReading) =>
      observedAtMs < reading.observedAtMs && reading.observedAtMs - observedAtMs <= minuteMs;
    this.readings.set(key, [...earlier.filter(isRecent), reading]);
  }

  #meter(
    reading: ActivityReading,
    last: ActivityReading | undefined,
    inventory: Inventory | null,
    nowMs: number,
  ): void {
    const { entity, observedAtMs, logRead, network, cpuCores } = reading;
    const replica = replicaOf(entity, inventory);
    if (replica === undefined) return;
    const { instance, replicaIds } = replica;
    const key: EntityKey = `workload/${instance.workloadId}`;
    if (logRead && !this.workloads.has(key) && this.workloads.size < workloadsMax)
      this.workloads.set(key, new WorkloadActivity());
    const activity = this.workloads.get(key);
    if (activity === undefined) return;
    const toMs = Math.min(nowMs, observedAtMs);
    if (logRead) activity.addLogRead(instance.id, replicaIds, logRead.fromMs, toMs, logRead.share ?? 1);
    if (cpuCores !== undefined) addCpu(activity, toMs, cpuCores * replicaIds.length);
    if (reading.threads !== undefined) {
      activity.threads.amount.add(toMs, reading.threads * replicaIds.length);
      activity.threads.watchedMs.add(toMs, secondMs);
    }
    // The totals begin again when a container restarts.
    if (!network || !last?.network || network.receivedBytes < last.network.receivedBytes) return;
    activity.received.amount.add(toMs, network.receivedBytes - last.network.receivedBytes);
    activity.sent.amount.add(toMs, Math.max(0, network.sentBytes - last.network.sentBytes));
    activity.disk.amount.add(toMs, Math.max(0, diskBytesOf(reading) - diskBytesOf(last)));
    activity.received.watchedMs.add(toMs, (observedAtMs - last.observedAtMs) / Math.max(1, replicaIds.length));
  }

  /** Takes an engine's sample of `cpu.utilization`. */
  addCpuSample({ entity, value, observedAtMs }: MetricSample, inventory: Inventory | null, nowMs: number): void {
    const replica = this.workloads.size > 0 ? replicaOf(entity, inventory) : undefined;
    const activity = replica && this.of(replica.instance.workloadId);
    if (!replica || !activity || !Number.isFinite(value)) return;
    const cores = value * (replica.instance.cpuLimitCores ?? 1);
    addCpu(activity, Math.min(nowMs, observedAtMs), cores * replica.replicaIds.length);
  }

  addCountedWork(workloadId: string, atMs: number, count: number): void {
    const key: EntityKey = `workload/${workloadId}`;
    if (!this.counted.has(key) && this.counted.size < workloadsMax)
      this.counted.set(key, { amount: new Tally(), watchedMs: new Tally() });
    const meter = this.counted.get(key);
    meter?.amount.add(atMs, count);
    // Only the ratio of one time to another is read, so each report may stand for the same time.
    meter?.watchedMs.add(atMs, secondMs);
  }

  addLine(line: LogLine, trust: TrustLevel, inventory: Inventory | null, nowMs: number): void {
    const { entity, severity } = line;
    const [text, atMs] = [line.text.slice(0, lineCharsMax), Math.min(nowMs, line.observedAtMs)];
    const index = inventory && indexInventory(inventory);
    const workloadId =
      entity.kind === 'instance' ? index?.instances.get(entity.id)?.workloadId : index?.workloads.get(entity.id)?.id;
    if (workloadId === undefined) {
      if (trust === 'engine' && atMs > (this.unlistedMigration?.atMs ?? 0) && mentionsMigration(text))
        this.unlistedMigration = { id: entity.id, atMs };
      return;
    }
    const isOfProbe = probeMark.test(text);
    if (trust === 'engine' && entity.kind === 'instance' && !isOfProbe)
      this.of(workloadId)?.addLine(entity.id, text, atMs);
    // One line a second is enough, which spares a busy log the parsing.
    const isNews = atMs - (this.loggedAtMs.get(entityKey(entity)) ?? 0) >= secondMs;
    // A backdated line must not erase a later one.
    const note = (times: Map<EntityKey, number>, key: EntityKey) => times.set(key, Math.max(atMs, times.get(key) ?? 0));
    if (severity !== 'error' && severity !== 'fatal' && !isOfProbe) {
      if (isNews && !isHealthCheck(text)) note(this.loggedAtMs, entityKey(entity));
      this.#noteProgress(entityKey(entity), text, atMs);
    }
    if (trust !== 'pushed') note(this.heardAtMs, `workload/${workloadId}`);
    if (mentionsMigration(text)) note(this.migratedAtMs, `workload/${workloadId}`);
  }

  /** Takes a line from before the agent started. It counts only towards the usual output of a process that still runs. */
  addPastLine({ entity, text, observedAtMs }: LogLine, trust: TrustLevel, inventory: Inventory | null): void {
    const { instance } = replicaOf(entity, inventory) ?? {};
    if (trust !== 'engine' || instance?.state !== 'running' || observedAtMs < (instance.startedAtMs ?? 0)) return;
    const activity = this.of(instance.workloadId);
    if (!activity?.loggedMs.fine.at(periodAt(observedAtMs)) || probeMark.test(text)) return;
    activity.addLine(entity.id, text.slice(0, lineCharsMax), observedAtMs);
  }

  #noteProgress(key: EntityKey, text: string, atMs: number): void {
    const kind = atMs - (this.progress.get(key)?.atMs ?? 0) >= secondMs ? progressIn(text) : null;
    if (kind !== null) this.progress.set(key, { atMs, kind });
  }

  /** What is remembered of each entity, so that it can expire with the entity. */
  get byEntity(): readonly Map<EntityKey, unknown>[] {
    return [
      this.readings,
      this.loggedAtMs,
      this.progress,
      this.heardAtMs,
      this.migratedAtMs,
      this.workloads,
      this.counted,
    ];
  }
}

const diskBytesOf = ({ ioBytes = 0, network }: ActivityReading): number =>
  ioBytes - (network?.receivedBytes ?? 0) - (network?.sentBytes ?? 0);

/** Each sample stands for a second, so that the meter's rate is the mean of the samples. */
function addCpu({ cpu }: WorkloadActivity, atMs: number, cores: number): void {
  cpu.amount.add(atMs, cores * microsecondsPerS);
  cpu.watchedMs.add(atMs, secondMs);
}
