import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import { cancelsWithinMs, type RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { ChangeEnd } from '../../../model/changes/revertible-change.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Workload } from '../../../model/inventory.ts';
import { hourMs, secondMs } from '../../../model/time.ts';
import { changeHistoryLimits, setIdFor } from '../../shared/change-sets.ts';
import { asReplica } from '../clone.ts';
import { containerInstanceIdOf, containerWorkloadIdOf, lastingNameOf, writingActionOf } from '../container.ts';
import type { MountedPlaceRead } from '../mounted-configs.ts';
import { hostsOf } from '../replace/peers.ts';
import { composeStepOf, type SeenContainer, setIdOfRun } from './compose-runs.ts';
import { compareFiles, FileWriters } from './file-edits.ts';
import { FileTexts, type StoredFileTexts } from './file-texts.ts';
import { OwnWrites } from './own-writes.ts';
import {
  agentAuthor,
  composeAuthor,
  type DockerChangeKind,
  describeDockerChange,
  type RecordedDockerChange,
} from './recorded.ts';
import type { HostSize } from './setting-table.ts';
import {
  areSameEdits,
  diffSettings,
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
  files: Readonly<Record<string, string>>;
  /** The digests of the files that Compose copied into it, by their paths there. */
  copies?: Readonly<Record<string, string>>;
}

interface StoredDockerHistory {
  readonly atMs: number;
  readonly workloads: readonly (readonly [string, KnownWorkload])[];
  readonly entries: readonly RecordedDockerChange[];
  readonly texts?: StoredFileTexts;
}

type NewChange = Pick<RecordedDockerChange, 'kind' | 'workloadId' | 'atMs' | 'by' | 'edits' | 'earlier'> &
  Partial<RecordedDockerChange>;

const lengthOf = memoizeWeak((entry: RecordedDockerChange) => JSON.stringify(entry).length);

const entriesByWorkload = memoizeWeak((entries: readonly RecordedDockerChange[]) =>
  Map.groupBy(entries, ({ workloadId }) => workloadId),
);

/** Docker keeps no history of settings, so this one is made by comparing snapshots. */
export class DockerChangeHistory {
  readonly mayRecreate: boolean;
  readonly #store: IntegrationStateStore | null;
  readonly #describe: (entry: RecordedDockerChange) => RecordedChange;
  #workloads = new Map<string, KnownWorkload>();
  /** Newest first. */
  #entries: readonly RecordedDockerChange[] = [];
  #host: HostSize = { cpuCores: 0, memoryBytes: 0 };
  readonly #ownWrites = new OwnWrites();
  readonly #fileWriters = new FileWriters();
  #fileTexts = new FileTexts();
  /** Whether a recent history was stored; null until the store is read. */
  #wasStored: boolean | null = null;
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

  /** The last texts of a mounted file, newest first and not redacted. */
  textsOf(source: string): readonly string[] {
    return this.#fileTexts.of(source);
  }

  /** The containers that recorded changes have replaced, oldest first, also from before the agent's start. */
  replacedContainers(nowMs: number): KeptContainer[] {
    this.#wasStored ??= this.#load(nowMs);
    const lastSeen = [...this.#workloads.values()].flatMap(({ containers }) => containers);
    return [...this.#entries.toReversed().flatMap(({ earlier }) => earlier), ...lastSeen];
  }

  copiesOf(workloadId: string) {
    const haveChanged = this.#entries.some(
      (entry) => entry.workloadId === workloadId && entry.kind === 'file' && entry.step !== undefined,
    );
    return { paths: Object.keys(this.#workloads.get(workloadId)?.copies ?? {}), haveChanged };
  }

  /**
   * Says that the agent is writing, so that what follows is not taken for a person's change.
   * @returns a function to call when it has ended
   */
  noteOwn(kind: DockerChangeKind, workloadId: string, nowMs: number): (endedAtMs: number) => void {
    return this.#ownWrites.begin(`${kind} ${workloadId}`, nowMs);
  }

  /** @param changed the containers that still have the change */
  noteUndo({ id, later = [] }: RecordedDockerChange, nowMs: number, changed: readonly SeenContainer[] = []): void {
    const byId = new Map(
      [...later, ...changed.map(keptContainerOf)].map((kept) => [containerInstanceIdOf(kept), kept]),
    );
    this.#amend(id, { triedAtMs: nowMs, later: [...byId.values()] });
    this.#save(nowMs);
  }

  /**
   * @param members the containers, oldest first
   * @param replacing the workloads with a replacement that may still be reversed
   */
  recordSnapshot(
    members: readonly SeenContainer[],
    workloads: readonly Workload[],
    host: HostSize,
    nowMs: number,
    replacing: ReadonlySet<string> = new Set(),
  ): void {
    this.#wasStored ??= this.#load(nowMs);
    const isFirst = this.#saved === null && !this.#wasStored;
    this.#ownWrites.noteSnapshot(nowMs);
    this.#noteStarts(members, nowMs);
    this.#host = host;
    const present = Map.groupBy(members, containerWorkloadIdOf);
    const counts = new Map(workloads.map(({ id, desired }) => [id, desired]));
    for (const id of new Set([...counts.keys(), ...this.#workloads.keys()])) {
      const [own, count] = [present.get(id) ?? [], counts.get(id) ?? 0];
      const known = this.#workloads.get(id) ?? { containers: [], count: isFirst ? count : 0, files: {} };
      this.#workloads.set(id, known);
      if (replacing.has(id)) continue;
      for (const container of own) this.#recordContainer(id, known, container, nowMs);
      this.#recordCount(id, known, count, own.at(-1), nowMs);
      if (known.pending === undefined && own.length >= Math.max(1, count) && known.containers.length > own.length)
        known.containers = own.map(keptContainerOf);
      this.#refresh(id, own, known, nowMs);
    }
    this.#prune(nowMs);
    this.#save(nowMs);
  }

  /** Says that the agent is about to give a mounted file this content, so that the edit is recorded as its own. */
  noteOwnFile(content: Buffer | string, nowMs: number): void {
    this.#fileWriters.noteOwn(content, nowMs);
  }

  /** Records the mounted files that have been edited, added or removed, and the first start after each such change. */
  recordFiles(read: MountedPlaceRead): void {
    const { container, startedAtMs, nowMs } = read;
    const workloadId = containerWorkloadIdOf(container);
    const known = this.#workloads.get(workloadId);
    if (known === undefined) return;
    const { digests, edits } = compareFiles(known.files, read);
    this.#hasChanged ||= !isDeepStrictEqual(known.files, digests);
    known.files = digests;
    for (const { source, text } of read.files) if (this.#fileTexts.note(source, text)) this.#hasChanged = true;
    for (const { source: path, before, digest: after, contentDigest, writtenAtMs, verb } of edits) {
      const last = this.#entries.find((entry) => entry.kind === 'file' && entry.object.name === path);
      // The workloads that share a file share its change.
      if (last?.digestAfter === after && last.workloadId !== workloadId && !last.guestIds?.includes(workloadId)) {
        this.#amend(last.id, { guestIds: [...(last.guestIds ?? []), workloadId] });
      } else if (!this.#fileWriters.isRewritten(path, after, nowMs)) {
        const isRecent = nowMs - writtenAtMs < changeHistoryLimits.ageMs - hourMs;
        const atMs = Math.max(isRecent ? writtenAtMs : nowMs, (last?.atMs ?? 0) + 1);
        const by = this.#fileWriters.takeOwn(contentDigest, nowMs) ? agentAuthor : null;
        this.#addFile({ workloadId, atMs, by, verb, digestAfter: after }, { path, before, after });
      }
    }
    for (const { id, object, digestAfter, atMs, ended, loads = [] } of this.#entries) {
      const isLoaded = digestAfter !== undefined && digestAfter === digests[object.name] && startedAtMs >= atMs;
      if (isLoaded && !ended && loads.every((load) => load.workloadId !== workloadId))
        this.#amend(id, { loads: [...loads, { workloadId, atMs: startedAtMs }] });
    }
  }

  /** The paths of the files that Compose copied into a workload's containers. A replacement carries them over. */
  copiedPathsOf(workloadId: string): string[] {
    return Object.keys(this.#workloads.get(workloadId)?.copies ?? {});
  }

  /** Records the copied files that differ from those of the workload's last container. */
  recordCopies(container: SeenContainer, copies: Readonly<Record<string, string>>, nowMs: number): void {
    const workloadId = containerWorkloadIdOf(container);
    const known = this.#workloads.get(workloadId);
    if (known === undefined || isDeepStrictEqual(known.copies, copies)) return;
    const atMs = Math.min(nowMs, Date.parse(container.Created));
    const loads = [{ workloadId, atMs }];
    const change = { workloadId, atMs, loads, by: composeAuthor, step: composeStepOf(container, nowMs) };
    for (const [path, after] of Object.entries(copies)) {
      const before = known.copies?.[path] ?? after;
      if (before !== after && !writingActionOf(container)) this.#addFile(change, { path, before, after });
    }
    known.copies = copies;
    this.#hasChanged = true;
  }

  #addFile(
    change: Pick<NewChange, 'workloadId' | 'atMs' | 'by' | 'step' | 'verb' | 'loads' | 'digestAfter'>,
    { path, before, after }: Readonly<Record<keyof SettingEdit, string>>,
  ): void {
    // The path of a copied file is the container's, so it names another file in another workload.
    const earlier = this.#entries.filter(
      ({ kind, object, workloadId }) =>
        kind === 'file' &&
        object.name === path &&
        (change.digestAfter !== undefined || workloadId === change.workloadId),
    );
    for (const { id, ended, digest } of earlier)
      if (ended === undefined)
        this.#amend(id, { ended: { how: digest === after ? 'taken-back' : 'overwritten', atMs: change.atMs } });
    this.#add({
      ...{ ...change, kind: 'file', edits: [], earlier: [], digest: before },
      object: { kind: 'File', namespace: null, name: path },
      takesBack: earlier.some(({ digest, takesBack }) => digest === after && !takesBack),
    });
  }

  /** Ends the runs of Compose whose containers have been started, or have gone without that. */
  #noteStarts(members: readonly SeenContainer[], nowMs: number): void {
    for (const { id, step } of this.#entries) {
      if (step?.startedAtMs !== null) continue;
      const container = members.find(({ Id }) => Id === step.containerId);
      const startedAtMs = container ? composeStepOf(container, nowMs)?.startedAtMs : step.createdAtMs;
      if (startedAtMs) this.#amend(id, { step: { ...step, startedAtMs } });
    }
  }

  #recordContainer(workloadId: string, known: KnownWorkload, container: SeenContainer, nowMs: number): void {
    const same = known.containers.find((other) => containerInstanceIdOf(other) === containerInstanceIdOf(container));
    const isInPlace = same?.Id === container.Id;
    const seen = isInPlace ? updatedInPlace(same, container) : keptContainerOf(container);
    if (seen === same || (!isInPlace && isBeingSetUp(container, nowMs))) return;
    // A container of a new name replaces one that has gone, or else is a further replica.
    const was =
      same ?? (known.pending || known.count === known.containers.length ? known.containers.at(-1) : undefined);
    known.containers = [...known.containers.filter((other) => other !== same), seen];
    this.#hasChanged = true;
    if (was === undefined || (!same && Date.parse(container.Created) - Date.parse(was.Created) < countSettlesMs))
      return;
    const comparable = same ?? asReplica(was, containerInstanceIdOf(seen), seen);
    // A container that leaves or joins a network while it runs has a fault, or is being repaired.
    const edits = diffSettings(comparable, seen, this.#host).filter(
      ({ path }) => !isInPlace || !path.startsWith('networks.'),
    );
    if (edits.length === 0) return;
    const last = this.#entries.find(
      (entry) => entry.workloadId === workloadId && entry.kind !== 'count' && entry.kind !== 'file',
    );
    if (last && last.ended === undefined && areSameEdits(last.edits, edits)) {
      this.#amend(last.id, { earlier: [...last.earlier, was] });
      return;
    }
    const kind = edits.every(({ path }) => kindOfSetting(path) === 'limit') ? 'limits' : 'settings';
    const change = { kind, workloadId, edits, earlier: [was], guestIds: this.#guestIdsOf(was) } as const;
    if (isInPlace) {
      const isOwn = kind === 'limits' && this.#ownWrites.covers(`${kind} ${workloadId}`, nowMs);
      this.#add({ ...change, atMs: nowMs, by: isOwn ? agentAuthor : 'docker update' });
      return;
    }
    // A tool that updates images copies the labels, the agent's too.
    const isOwn = ![undefined, writingActionOf(was)].includes(writingActionOf(container));
    const step = isOwn ? undefined : composeStepOf(container, nowMs);
    const by = isOwn ? agentAuthor : step ? composeAuthor : null;
    this.#add({ ...change, atMs: Math.min(nowMs, Date.parse(container.Created)), by, step });
  }

  #guestIdsOf(host: KeptContainer): string[] {
    const isGuest = (other: KeptContainer) =>
      hostsOf(other).some((reference) => other.peerNames?.[reference] === lastingNameOf(host));
    return [...this.#workloads].flatMap(([id, { count, containers }]) =>
      count > 0 && containers.some(isGuest) ? id : [],
    );
  }

  #recordCount(
    workloadId: string,
    known: KnownWorkload,
    count: number,
    newest: SeenContainer | undefined,
    nowMs: number,
  ): void {
    if (count === known.count) {
      known.pending = undefined;
      return;
    }
    if (known.pending?.count !== count) known.pending = { count, sinceMs: nowMs };
    const { sinceMs: atMs } = known.pending;
    if (nowMs - atMs < countSettlesMs) return;
    const edits = [{ path: 'deploy.replicas', before: known.count, after: count }];
    const verb = count === 0 ? 'deleted' : known.count === 0 ? 'created' : 'updated';
    const added = count > known.count ? newest : undefined;
    const isOwn = added ? writingActionOf(added) !== undefined : this.#ownWrites.covers(`count ${workloadId}`, atMs);
    const step = added && !isOwn ? composeStepOf(added, nowMs) : undefined;
    this.#add({
      kind: 'count',
      verb,
      workloadId,
      atMs,
      by: isOwn ? agentAuthor : null,
      step,
      edits,
      earlier: known.containers,
    });
    Object.assign(known, { count, pending: undefined });
  }

  #add(change: NewChange): void {
    const { kind, workloadId, atMs, edits, by, step } = change;
    const takesBack =
      change.takesBack ??
      this.#entries.some((entry) => entry.workloadId === workloadId && reverses(edits, entry.edits));
    const id = `C-${hash('sha256', `${workloadId} ${change.object?.name} ${kind} ${atMs}`).slice(0, 10)}`;
    const alike = this.#entries.filter((entry) => (entry.by === agentAuthor) === (by === agentAuthor));
    const setId = (step && setIdOfRun(step, alike)) ?? setIdFor({ id, atMs, by }, step ? [] : alike);
    const object = { kind: 'Workload', namespace: null, name: workloadId };
    const entry: RecordedDockerChange = { verb: 'updated', object, ...change, id, setId, by, takesBack };
    this.#entries = [entry, ...this.#entries].sort((a, b) => b.atMs - a.atMs);
  }

  #amend(id: string, more: Partial<RecordedDockerChange>): void {
    this.#entries = this.#entries.map((entry) => (entry.id === id ? { ...entry, ...more } : entry));
  }

  /** A change is in effect while any container has its values, and taken back once all have the earlier ones. */
  #refresh(workloadId: string, own: readonly KeptContainer[], known: KnownWorkload, nowMs: number): void {
    for (const { id, kind, edits, ended, triedAtMs } of entriesByWorkload(this.#entries).get(workloadId) ?? []) {
      // An experiment's return brings a change back into effect, however late.
      const isPast = ended && nowMs - Math.max(ended.atMs, triedAtMs ?? 0) > cancelsWithinMs;
      if (kind === 'file' || isPast) continue;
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
    this.#fileTexts = new FileTexts(stored.texts);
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
    const texts = this.#fileTexts.stored();
    this.#store?.write({ atMs: nowMs, workloads: [...this.#workloads], entries, texts } satisfies StoredDockerHistory);
  }
}

const reverses = (edits: readonly SettingEdit[], earlier: readonly SettingEdit[]): boolean =>
  earlier.length > 0 &&
  earlier.every(({ path, before }) =>
    edits.some((edit) => edit.path === path && isDeepStrictEqual(edit.after, before)),
  );

/** `kept` itself, unless the engine has changed its settings or attached it to another network. */
function updatedInPlace(kept: KeptContainer, present: KeptContainer): KeptContainer {
  const { HostConfig, NetworkSettings, peerNames } = present;
  const hasJoined = Object.keys(NetworkSettings.Networks).some((name) => !(name in kept.NetworkSettings.Networks));
  // Earlier releases stored no names of peers.
  if (peerNames && !kept.peerNames) Object.assign(kept, { peerNames });
  if (!hasJoined && isDeepStrictEqual(HostConfig, kept.HostConfig)) return kept;
  return { ...kept, HostConfig, ...(hasJoined && { NetworkSettings: { Networks: NetworkSettings.Networks } }) };
}

/** A client attaches all networks but the first after it has created the container. */
const isBeingSetUp = ({ State, Created }: SeenContainer, nowMs: number): boolean =>
  State?.Status === 'created' && !State.Error && nowMs - Date.parse(Created) < countSettlesMs;
