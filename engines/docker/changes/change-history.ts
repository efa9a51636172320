import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import { cancelsWithinMs, type RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { ChangeEnd } from '../../../model/changes/revertible-change.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Workload } from '../../../model/inventory.ts';
import { hourMs, secondMs } from '../../../model/time.ts';
import { changeHistoryLimits, setIdFor } from '../../shared/change-sets.ts';
import { composeServiceOf, containerGenerationOf, containerInstanceIdOf, containerWorkloadIdOf } from '../container.ts';
import type { MountedFileRead } from '../mounted-configs.ts';
import {
  agentAuthor,
  composeAuthor,
  type DockerChangeKind,
  describeDockerChange,
  type RecordedDockerChange,
} from './recorded.ts';
import {
  diffSettings,
  type HostSize,
  isAtSide,
  type KeptContainer,
  keptContainerOf,
  kindOfSetting,
  type SettingEdit,
} from './settings.ts';

/** A deploy removes each container before it starts the next, so a new count must last this long to be a change. */
const countSettlesMs = 12 * secondMs;
/** In characters of JSON, for all changes together. */
const lengthMax = 4_000_000;

interface KnownWorkload {
  /** Its containers as last seen, and after its deletion the last ones that it had. */
  containers: KeptContainer[];
  count: number;
  /** A count that has not lasted long enough yet. */
  pending?: { readonly count: number; readonly sinceMs: number } | undefined;
  /** The digests of its mounted files, by their paths on the host. */
  files: Record<string, string>;
}

interface StoredDockerHistory {
  readonly atMs: number;
  readonly workloads: readonly (readonly [string, KnownWorkload])[];
  readonly entries: readonly RecordedDockerChange[];
}

type NewChange = Pick<RecordedDockerChange, 'kind' | 'workloadId' | 'atMs' | 'by' | 'edits' | 'earlier'> &
  Partial<RecordedDockerChange>;

const lengthOf = memoizeWeak((entry: RecordedDockerChange) => JSON.stringify(entry).length);

/** Docker keeps no history of settings, so this one is made by comparing snapshots. */
export class DockerChangeHistory {
  readonly mayRecreate: boolean;
  readonly #store: IntegrationStateStore | null;
  readonly #describe: (entry: RecordedDockerChange) => RecordedChange;
  #workloads = new Map<string, KnownWorkload>();
  /** Newest first. */
  #entries: readonly RecordedDockerChange[] = [];
  #host: HostSize = { cpuCores: 0, memoryBytes: 0 };
  /** When the agent last wrote, by kind and workload. */
  readonly #ownAtMs = new Map<string, number>();
  #saved: { readonly atMs: number; readonly entries: unknown } | null = null;
  #hasChanged = false;

  /** @param store must be encrypted, because settings hold credentials */
  constructor(store: IntegrationStateStore | null, mayRecreate: boolean) {
    this.#store = store;
    this.mayRecreate = mayRecreate;
    this.#describe = memoizeWeak((entry: RecordedDockerChange) => describeDockerChange(entry, mayRecreate));
  }

  get host(): HostSize {
    return this.#host;
  }

  readonly #listOf = memoizeWeak((entries: readonly RecordedDockerChange[]) => entries.map(this.#describe));

  /** Newest first. It is the same list as long as nothing in it has changed. */
  list(): readonly RecordedChange[] {
    return this.#listOf(this.#entries);
  }

  find(id: string): RecordedDockerChange | undefined {
    return this.#entries.find((entry) => entry.id === id);
  }

  /** Says that the agent is writing, so that what follows is not taken for a person's change. */
  noteOwn(kind: DockerChangeKind, workloadId: string, nowMs: number): void {
    this.#ownAtMs.set(`${kind} ${workloadId}`, nowMs);
  }

  noteUndo({ id, kind, workloadId }: RecordedDockerChange, nowMs: number): void {
    this.noteOwn(kind, workloadId, nowMs);
    this.#amend(id, { triedAtMs: nowMs });
    this.#save(nowMs);
  }

  /** @param members the containers, oldest first */
  recordSnapshot(
    members: readonly KeptContainer[],
    workloads: readonly Workload[],
    host: HostSize,
    nowMs: number,
  ): void {
    const isFirst = this.#saved === null && !this.#load(nowMs);
    this.#host = host;
    const present = Map.groupBy(members, containerWorkloadIdOf);
    const counts = new Map(workloads.map(({ id, desired }) => [id, desired]));
    for (const id of new Set([...counts.keys(), ...this.#workloads.keys()])) {
      const [own, count] = [present.get(id) ?? [], counts.get(id) ?? 0];
      const known = this.#workloads.get(id) ?? { containers: [], count: isFirst ? count : 0, files: {} };
      this.#workloads.set(id, known);
      for (const container of own) this.#recordContainer(id, known, container, nowMs);
      this.#recordCount(id, known, count, nowMs);
      if (known.pending === undefined && own.length >= Math.max(1, count) && known.containers.length > own.length)
        known.containers = own.map(keptContainerOf);
      this.#refresh(id, own, known, nowMs);
    }
    this.#prune(nowMs);
    this.#save(nowMs);
  }

  /** Records a mounted file that differs from when the workload last started. */
  recordFile({ container, source, digest, writtenAtMs, startedAtMs }: MountedFileRead): void {
    const workloadId = containerWorkloadIdOf(container);
    const files = this.#workloads.get(workloadId)?.files ?? {};
    const before = files[source];
    files[source] = digest;
    this.#hasChanged ||= before !== digest;
    if (before === undefined || before === digest) return;
    const earlier = this.#entries.filter((entry) => entry.workloadId === workloadId && entry.object.name === source);
    for (const { id, ended, digest: was } of earlier)
      if (ended === undefined)
        this.#amend(id, { ended: { how: was === digest ? 'taken-back' : 'overwritten', atMs: startedAtMs } });
    // A file that was copied or moved into place may have a much older time.
    const isPlausible = writtenAtMs <= startedAtMs && startedAtMs - writtenAtMs < changeHistoryLimits.ageMs - hourMs;
    this.#add({
      ...{ kind: 'file', workloadId, by: null, edits: [], earlier: [], digest: before },
      atMs: isPlausible ? writtenAtMs : startedAtMs,
      object: { kind: 'File', namespace: null, name: source },
      takesBack: earlier.some((entry) => entry.digest === digest),
      loads: [{ workloadId, atMs: startedAtMs }],
    });
  }

  #recordContainer(workloadId: string, known: KnownWorkload, container: KeptContainer, nowMs: number): void {
    const same = known.containers.find((other) => containerInstanceIdOf(other) === containerInstanceIdOf(container));
    if (
      same &&
      containerGenerationOf(same) === containerGenerationOf(container) &&
      same.HostConfig.PidsLimit === container.HostConfig.PidsLimit
    )
      return;
    // A container of a new name replaces one that has gone, or else is a further replica.
    const was =
      same ?? (known.pending || known.count === known.containers.length ? known.containers.at(-1) : undefined);
    known.containers = [...known.containers.filter((other) => other !== same), keptContainerOf(container)];
    this.#hasChanged = true;
    const edits = was ? diffSettings(was, container, this.#host) : [];
    if (
      was === undefined ||
      edits.length === 0 ||
      (!same && Date.parse(container.Created) - Date.parse(was.Created) < countSettlesMs)
    )
      return;
    const last = this.#entries.find(
      (entry) => entry.workloadId === workloadId && entry.kind !== 'count' && entry.kind !== 'file',
    );
    if (last && last.ended === undefined && isDeepStrictEqual(last.edits, edits)) {
      this.#amend(last.id, { earlier: [...last.earlier, was] });
      return;
    }
    const isInPlace = was.Id === container.Id;
    const atMs = isInPlace ? nowMs : Math.min(nowMs, Date.parse(container.Created));
    const kind = edits.every(({ path }) => kindOfSetting(path) === 'limit') ? 'limits' : 'settings';
    const tool = isInPlace ? 'docker update' : composeServiceOf(container.Config.Labels) && composeAuthor;
    this.#add({ kind, workloadId, atMs, by: tool, edits, earlier: [was] });
  }

  #recordCount(workloadId: string, known: KnownWorkload, count: number, nowMs: number): void {
    if (count === known.count) {
      known.pending = undefined;
      return;
    }
    if (known.pending?.count !== count) known.pending = { count, sinceMs: nowMs };
    const { sinceMs: atMs } = known.pending;
    if (nowMs - atMs < countSettlesMs) return;
    const edits = [{ path: 'deploy.replicas', before: known.count, after: count }];
    const verb = count === 0 ? 'deleted' : known.count === 0 ? 'created' : 'updated';
    this.#add({ kind: 'count', verb, workloadId, atMs, by: null, edits, earlier: known.containers });
    Object.assign(known, { count, pending: undefined });
  }

  #add(change: NewChange): void {
    const { kind, workloadId, atMs, edits } = change;
    const takesBack =
      change.takesBack ??
      this.#entries.some((entry) => entry.workloadId === workloadId && reverses(edits, entry.edits));
    const sinceOwnMs = atMs - (this.#ownAtMs.get(`${kind} ${workloadId}`) ?? Number.NEGATIVE_INFINITY);
    // The agent never deploys settings that the workload did not have before.
    const isOwn = Math.abs(sinceOwnMs) < changeHistoryLimits.ownWithinMs && (kind !== 'settings' || takesBack);
    const by = isOwn ? agentAuthor : change.by;
    const id = `C-${hash('sha256', `${workloadId} ${change.object?.name} ${kind} ${atMs}`).slice(0, 10)}`;
    const setId = setIdFor(
      { id, atMs, by },
      this.#entries.filter((entry) => (entry.by === agentAuthor) === isOwn),
    );
    const object = { kind: 'Workload', namespace: null, name: workloadId };
    const entry: RecordedDockerChange = { verb: 'updated', object, ...change, id, setId, by, takesBack };
    this.#entries = [entry, ...this.#entries].sort((a, b) => b.atMs - a.atMs);
  }

  #amend(id: string, more: Partial<RecordedDockerChange>): void {
    this.#entries = this.#entries.map((entry) => (entry.id === id ? { ...entry, ...more } : entry));
  }

  /** A change is in effect while any container has its values, and taken back once all have the earlier ones. */
  #refresh(workloadId: string, own: readonly KeptContainer[], known: KnownWorkload, nowMs: number): void {
    for (const { id, kind, edits, ended, ...entry } of this.#entries) {
      if (entry.workloadId !== workloadId || kind === 'file' || (ended && nowMs - ended.atMs > cancelsWithinMs))
        continue;
      if (kind !== 'count' && own.length === 0) continue;
      const count = known.pending?.count ?? known.count;
      const isAt = (side: 'before' | 'after') =>
        kind === 'count'
          ? [edits[0]?.[side] === count]
          : own.map((container) => isAtSide(container, edits, side, this.#host));
      const isBack = isAt('before').every(Boolean);
      if (kind === 'count' && known.pending && !isBack) continue;
      const how: ChangeEnd['how'] | undefined = isAt('after').includes(true)
        ? undefined
        : isBack
          ? 'taken-back'
          : 'overwritten';
      if (how !== ended?.how && (how || kind !== 'count'))
        this.#amend(id, { ended: how && { how, atMs: ended?.atMs ?? nowMs } });
    }
  }

  #prune(nowMs: number): void {
    let length = 0;
    const kept = this.#entries.filter((entry, index) => {
      length += lengthOf(entry);
      return (
        index < changeHistoryLimits.listed && length <= lengthMax && nowMs - entry.atMs <= changeHistoryLimits.ageMs
      );
    });
    if (kept.length < this.#entries.length) this.#entries = kept;
    for (const [id, { count, pending }] of this.#workloads)
      if (count === 0 && !pending && kept.every(({ workloadId }) => workloadId !== id)) this.#workloads.delete(id);
  }

  /** @returns whether a recent history was stored, against which this snapshot shows what changed meanwhile */
  #load(nowMs: number): boolean {
    const stored = this.#store?.read() as StoredDockerHistory | null | undefined;
    if (!stored || nowMs - stored.atMs > changeHistoryLimits.ageMs) return false;
    this.#workloads = new Map(stored.workloads);
    // JSON drops the side of an edit that is undefined.
    this.#entries = stored.entries.map((entry) => ({
      ...entry,
      edits: entry.edits.map(({ path, before, after }) => ({ path, before, after })),
    }));
    return true;
  }

  /** An unchanged history is written again every hour, so that its time shows how long the agent was down. */
  #save(nowMs: number): void {
    const entries = this.#entries;
    if (this.#saved?.entries === entries && !this.#hasChanged && nowMs - this.#saved.atMs < hourMs) return;
    this.#saved = { atMs: nowMs, entries };
    this.#hasChanged = false;
    this.#store?.write({ atMs: nowMs, workloads: [...this.#workloads], entries } satisfies StoredDockerHistory);
  }
}

const reverses = (edits: readonly SettingEdit[], earlier: readonly SettingEdit[]): boolean =>
  earlier.length > 0 &&
  earlier.every(({ path, before }) =>
    edits.some((edit) => edit.path === path && isDeepStrictEqual(edit.after, before)),
  );
