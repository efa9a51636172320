import type { LogCause } from '../../../model/conditions/user-cause.ts';
import { hasOngoingErrors, hasPersistentErrors, type TimedLine } from '../../../model/logs/error-lines.ts';
import type { ActivityReading, LogLine } from '../../../model/observation.ts';
import { KubeApiError, type KubernetesApi } from '../../shared/kube-api.ts';
import { kubeDeadline } from '../../shared/kube-latency.ts';
import { kubeCollectionPath } from '../collections.ts';
import type { PodWithReplicaSlot } from '../pod-members.ts';
import { logExcerptOf, logOpeningOf, timedLinesOf } from './log-lines.ts';
import { containersMax } from './log-requests.ts';
import type { ContainerLogRequest, LogExcerpt } from './snapshot.ts';

const limits = { lines: 100, bytes: 131_072, excerptsPerWorkload: 8, keptMs: 3_600_000, answerMs: 5_000 } as const;

/** Reads the tails of container logs and caches a short excerpt of each. */
export class ContainerLogReader {
  readonly #api: KubernetesApi;
  readonly #causes: readonly LogCause[];
  readonly #byOwner = new Map<string, readonly LogExcerpt[]>();
  /** The time of the last line of each log that was handed over, and when the log was read. */
  readonly #cursors = new Map<string, { readonly lineAtMs: number; readonly readAtMs: number }>();
  #fresh: (TimedLine & Pick<LogLine, 'request'> & { readonly pod: string })[] = [];
  /** The spans of time for which the last `read` saw every line of a ready pod's container. */
  #spans: { readonly pod: string; readonly fromMs: number; readonly toMs: number }[] = [];
  /** Whether the API server has refused a read for lack of permission. */
  isForbidden = false;

  constructor(api: KubernetesApi, causes: readonly LogCause[] = []) {
    this.#api = api;
    this.#causes = causes;
  }

  of(owner: string): readonly LogExcerpt[] {
    return this.#byOwner.get(owner) ?? [];
  }

  /** The lines that the last `read` saw for the first time, oldest first, for the agent's profiles. */
  freshLines(members: readonly PodWithReplicaSlot[]): LogLine[] {
    const ids = new Map(members.map(({ id, pod: { metadata } }) => [`${metadata.namespace}/${metadata.name}`, id]));
    const shared = { kind: 'log', source: 'kubernetes', severity: 'unknown', isSampled: true } as const;
    return this.#fresh
      .sort((a, b) => a.atMs - b.atMs)
      .flatMap(({ pod, atMs, ...line }): LogLine[] => {
        const id = ids.get(pod);
        return id === undefined ? [] : [{ ...shared, entity: { kind: 'instance', id }, observedAtMs: atMs, ...line }];
      });
  }

  /** Which times `freshLines` are complete for. Without this, a log that was not read would look like a silent one. */
  freshSpans(members: readonly PodWithReplicaSlot[]): ActivityReading[] {
    const byPod = Map.groupBy(this.#spans, ({ pod }) => pod);
    return members.flatMap(({ id, pod: { metadata, spec } }) => {
      const spans = byPod.get(`${metadata.namespace}/${metadata.name}`) ?? [];
      const share = 1 / Math.max(spans.length, Math.min(spec.containers.length, containersMax));
      return spans.map(({ fromMs, toMs }): ActivityReading => {
        const entity = { kind: 'instance', id } as const;
        return { kind: 'activity', source: 'kubernetes', entity, observedAtMs: toMs, logRead: { fromMs, share } };
      });
    });
  }

  #keepFresh(request: ContainerLogRequest, text: string, readAtMs: number): void {
    const { namespace, pod, container, previous, isFailing } = request;
    const key = `${namespace}/${pod}/${container}/${previous}`;
    const cursor = this.#cursors.get(key);
    const afterMs = cursor?.lineAtMs ?? 0;
    const tail = timedLinesOf(text);
    const lines = tail.filter(({ atMs }) => atMs > afterMs);
    // A full tail may have lost lines before its first, and one that is cut at the limit of bytes has lost its last.
    const mayHaveGap = lines.length === tail.length && text.split('\n').length > limits.lines;
    const isCut = Buffer.byteLength(text) >= limits.bytes;
    const fromMs = cursor === undefined || mayHaveGap || isCut ? tail[0]?.atMs : cursor.readAtMs;
    const toMs = isCut ? tail.at(-1)?.atMs : readAtMs;
    if (!isFailing && !previous && fromMs !== undefined && toMs !== undefined)
      this.#spans.push({ pod: `${namespace}/${pod}`, fromMs: Math.max(fromMs, cursor?.readAtMs ?? 0), toMs });
    this.#cursors.set(key, { lineAtMs: lines.at(-1)?.atMs ?? afterMs, readAtMs });
    this.#fresh.push(...lines.map((line) => ({ ...line, pod: `${namespace}/${pod}` })));
  }

  /**
   * Reads the requested logs, `atOnce` at a time, and caches an excerpt of each.
   * @returns the number of requests sent before the signal aborted
   */
  async read(
    requests: readonly ContainerLogRequest[],
    atOnce: number,
    nowMs: () => number,
    signal: AbortSignal,
  ): Promise<number> {
    this.#fresh = [];
    this.#spans = [];
    for (const [key, { readAtMs }] of this.#cursors) if (nowMs() - readAtMs > limits.keptMs) this.#cursors.delete(key);
    let sent = 0;
    const work = async () => {
      while (sent < requests.length && !signal.aborted) {
        const request = requests[sent++]!;
        const text = await this.#text(request, signal);
        if (typeof text === 'string') this.#keepFresh(request, text, nowMs());
        const excerpt = this.#excerptOf(request, text, nowMs());
        this.#store({ ...excerpt, opening: await this.#openingOf(excerpt, signal) });
      }
    };
    await Promise.all(Array.from({ length: atOnce }, work));
    for (const [owner, [newest]] of this.#byOwner)
      if (nowMs() - newest!.askedAtMs > limits.keptMs) this.#byOwner.delete(owner);
    return sent;
  }

  /**
   * Reads the beginning of a log once its errors persist. A pod inherits that of the pod before it, so that a
   * replacement does not turn new errors into ones that were always there.
   */
  async #openingOf(excerpt: LogExcerpt, signal: AbortSignal): Promise<LogExcerpt['opening']> {
    const known = this.of(excerpt.owner).find((one) => one.container === excerpt.container && one.opening)?.opening;
    if (known || excerpt.isFailing || !hasPersistentErrors(excerpt)) return known;
    return logOpeningOf((await this.#text(excerpt, signal, 'head')) ?? '');
  }

  /** Null if the log cannot be read: the pod may be gone, or its node unreachable. */
  #text(
    { namespace, pod, container, previous }: ContainerLogRequest,
    signal: AbortSignal,
    end: 'head' | 'tail' = 'tail',
  ): Promise<string | null> {
    const tail = end === 'tail' ? `&tailLines=${limits.lines}` : '';
    const query = `container=${encodeURIComponent(container)}&previous=${previous}&timestamps=true${tail}&limitBytes=${limits.bytes}`;
    const inTime = AbortSignal.any([signal, kubeDeadline(this.#api, limits.answerMs)]);
    return this.#api
      .text({ path: `${kubeCollectionPath('pods', namespace, pod)}/log?${query}`, signal: inTime })
      .catch((error) => {
        this.isForbidden ||= error instanceof KubeApiError && error.status === 403;
        return null;
      });
  }

  #excerptOf(request: ContainerLogRequest, text: string | null, nowMs: number): LogExcerpt {
    const before = this.of(request.owner).find((one) => isSameLog(one, request));
    const read = logExcerptOf(request, text ?? '', nowMs, this.#causes);
    // A container that has just restarted has an empty log, so retain the excerpt of its previous run.
    const stays = before !== undefined && read.last.length === 0 && request.isFailing;
    const continues = before !== undefined && hasOngoingErrors(before) && hasOngoingErrors(read);
    const errorsSinceMs = continues ? Math.min(before.errorsSinceMs, read.errorsSinceMs) : read.errorsSinceMs;
    // Keep the previous log excerpt if this read failed, or if the container has just restarted and its log is still
    // empty.
    return stays || (before && text === null) ? { ...before, askedAtMs: nowMs } : { ...read, errorsSinceMs };
  }

  #store(excerpt: LogExcerpt): void {
    const others = this.of(excerpt.owner).filter((one) => !isSameLog(one, excerpt));
    this.#byOwner.set(excerpt.owner, [excerpt, ...others].slice(0, limits.excerptsPerWorkload));
  }
}

const isSameLog = (a: ContainerLogRequest, b: ContainerLogRequest): boolean =>
  a.pod === b.pod && a.container === b.container && a.previous === b.previous;
