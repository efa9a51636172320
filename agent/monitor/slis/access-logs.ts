import { type EntityRef, entityKey } from '../../../model/entity.ts';
import {
  type AccessLine,
  fieldsFormat,
  isAccessLine,
  parseRequestLine,
  type RequestLine,
} from '../../../model/logs/access-line.ts';
import type { LogLine, WorkObservation } from '../../../model/observation.ts';
import { isHealthPath } from '../../../model/telemetry/http-work.ts';
import { resultOfHttpStatus } from '../../../model/telemetry/results.ts';
import { type RouteCount, routeOf } from '../../../model/telemetry/route.ts';
import { accessLogName, totalWork, type WorkMeasure } from '../../../model/telemetry/sli.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';

export const accessLogMeasure: WorkMeasure = { name: accessLogName, source: 'access-log', unit: 'requests' };

const periodMs = 5_000;
/** Followed logs are handed over every second. */
const deliveryMs = 1_500;
const lateMsMax = minuteMs;
/** The tail of a quiet log may be days old. */
const ageMsMax = 10 * minuteMs;
const writersMax = 5_000;
/** For all writers together. The oldest is forgotten first. */
const openRequestsMax = 20_000;

/** Kinds of request in one period of one writer. Beyond the first limit, only routes that are known already get room. */
const routeCountsMax = { ofAny: 300, ofKnown: 1_000 };

const checker =
  /^(kube-probe|ELB-HealthChecker|GoogleHC|Envoy\/HC|Consul Health Check|Prometheus|vm_promscrape|homeostat)(\/|$)/;

/** What the monitor knows of a log's writer. */
export interface WriterFacts {
  /** How many of the agent's own probes of a path may reach it within a time. */
  probeCount(path: string, withinMs: number): number;
  isKnownRoute(route: string): boolean;
}

interface Tally {
  good: number;
  bad: number;
  rejected: number;
  /** The lines that were taken for the agent's own probes, by path. */
  readonly probes: Map<string, number>;
  /** By route, status and caller. */
  readonly routes: Map<string, Omit<RouteCount, 'count'> & { count: number }>;
}

interface Writer {
  readonly entity: EntityRef;
  readonly source: string;
  readonly isSampled: boolean;
  /** By the period's end, then by format: a sidecar or a framework may log the same request again. */
  readonly open: Map<number, Map<string, Tally>>;
  /** Whether it has logged anything but failures, or writes a format that has every request. */
  showsSuccess: boolean;
  /** The end of the last period that was handed over; null before the first. */
  countedToMs: number | null;
  lastLineAtMs: number;
}

function isCheck({ method = 'GET', path = '', userAgent = '', client, status }: AccessLine): boolean {
  if (method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS') return false;
  if (isHealthPath(path)) return true;
  if (path === '/' && (client === '127.0.0.1' || client === '::1') && /^(curl|Wget)\b/.test(userAgent)) return true;
  // Anybody can claim to be a checker, so that excuses no failure but the 503 that a standby gives by design.
  return checker.test(userAgent) && (resultOfHttpStatus(status) !== 'bad' || status === 503);
}

/** A client's own mistake is neither: a release that answers everything with 404 does no good work. */
function outcomeOf(line: AccessLine): 'good' | 'bad' | 'rejected' | null {
  if (isCheck(line)) return null;
  const result = resultOfHttpStatus(line.status);
  if (result === 'unknown') return null;
  return result === 'good' || result === 'bad' ? result : 'rejected';
}

function countByRoute({ routes }: Tally, line: AccessLine, facts: WriterFacts): void {
  const { method, path, status, client: address, userAgent } = line;
  // A probe has an SLI of its own.
  if (path === undefined || userAgent === 'homeostat') return;
  const route = routeOf(method, path);
  const key = `${route} ${status} ${address} ${userAgent}`;
  const known = routes.get(key);
  if (known !== undefined) known.count += 1;
  else if (routes.size < routeCountsMax.ofAny || (routes.size < routeCountsMax.ofKnown && facts.isKnownRoute(route)))
    routes.set(key, { route, status: `${status}`, count: 1, address, userAgent });
}

const periodEndOf = (atMs: number): number => Math.ceil(atMs / periodMs) * periodMs;

/** Turns the lines of access logs into counts of work, for each writer and period. */
export class AccessLogs {
  readonly #writers = new Map<string, Writer>();
  /** The requests that have been announced and not yet answered, by writer and id. */
  readonly #started = new Map<string, RequestLine>();

  observe(line: LogLine, nowMs: number, facts: WriterFacts): void {
    const atMs = Math.min(line.observedAtMs, nowMs);
    if (nowMs - atMs > ageMsMax) return;
    for (const request of [line.request ?? parseRequestLine(line.text), ...(line.omittedRequests ?? [])]) {
      const answer = request && this.#joined(line.entity, request);
      const writer = answer && this.#writerOf(line);
      if (answer === undefined || writer === undefined) continue;
      writer.lastLineAtMs = Math.max(writer.lastLineAtMs, atMs);
      writer.showsSuccess ||= answer.format !== fieldsFormat || resultOfHttpStatus(answer.status) !== 'bad';
      this.#count(writer, answer, atMs, facts);
    }
  }

  /** Some programs log only their errors with a path and a status. Those lines prove no failure rate. */
  showsSuccess(entity: EntityRef): boolean {
    return this.#writers.get(entityKey(entity))?.showsSuccess ?? false;
  }

  /** Some servers log a request in one line, and its answer in a later one with the same id. */
  #joined(entity: EntityRef, line: RequestLine): AccessLine | undefined {
    if (line.id === undefined) return isAccessLine(line) ? line : undefined;
    const key = JSON.stringify([entityKey(entity), line.id]);
    const start = this.#started.get(key);
    this.#started.delete(key);
    if (line.status === undefined) {
      // A copy, since a part of a string keeps the whole line in memory.
      this.#started.set(key, structuredClone(line));
      if (this.#started.size > openRequestsMax) this.#started.delete(this.#started.keys().next().value ?? '');
    }
    const whole = start === undefined || line.path !== undefined ? line : { ...start, status: line.status };
    return isAccessLine(whole) ? whole : undefined;
  }

  /**
   * The periods that have ended since the last call. Those of one writer never overlap.
   * @param isFollowed whether every line of a writer would have arrived, so that none means no work
   */
  take(nowMs: number, isFollowed: (entity: EntityRef, source: string) => boolean): WorkObservation[] {
    const taken: WorkObservation[] = [];
    const closedToMs = periodEndOf(nowMs - deliveryMs) - periodMs;
    for (const [key, writer] of this.#writers) {
      const { entity, source, isSampled, open, countedToMs, lastLineAtMs } = writer;
      const isDue = !isSampled && countedToMs !== null && countedToMs < closedToMs;
      if (isDue && !open.has(closedToMs) && isFollowed(entity, source)) open.set(closedToMs, new Map());
      for (const [endMs, formats] of [...open].sort(([a], [b]) => a - b)) {
        if (!isSampled && endMs > closedToMs) break;
        const [counts] = [...formats.values()].sort((a, b) => totalWork(b) - totalWork(a) || b.bad - a.bad);
        const fromMs = Math.max(endMs - periodMs, writer.countedToMs ?? -Infinity);
        const observedAtMs = isSampled ? Math.min(endMs, lastLineAtMs) : endMs;
        taken.push({
          kind: 'work',
          source,
          entity,
          measure: accessLogMeasure,
          fromMs,
          observedAtMs,
          good: counts?.good ?? 0,
          bad: counts?.bad ?? 0,
          ...(counts?.rejected ? { rejected: counts.rejected } : {}),
          ...(counts?.routes.size ? { routes: [...counts.routes.values()] } : {}),
        });
        writer.countedToMs = observedAtMs;
        open.delete(endMs);
      }
      const idleMs = nowMs - Math.max(lastLineAtMs, writer.countedToMs ?? 0);
      // It is negative if the clock was set back.
      if (idleMs > hourMs || idleMs < -periodMs) this.#writers.delete(key);
    }
    return taken;
  }

  #count({ open, countedToMs, isSampled }: Writer, line: AccessLine, atMs: number, facts: WriterFacts): void {
    const outcome = outcomeOf(line);
    const lateMs = (countedToMs ?? -Infinity) - atMs;
    // A tail repeats lines, as when a container's log becomes its previous one. A followed line is only late.
    if (outcome === null || lateMs >= (isSampled ? 0 : lateMsMax)) return;
    const endMs = periodEndOf(atMs + Math.max(0, lateMs + 1));
    const formats = open.get(endMs) ?? new Map<string, Tally>();
    const counts: Tally = formats.get(line.format) ?? {
      good: 0,
      bad: 0,
      rejected: 0,
      probes: new Map(),
      routes: new Map(),
    };
    open.set(endMs, formats.set(line.format, counts));
    // Many formats have no user agent. As many lines as there were probes are left out, and no more.
    const [path = ''] = line.path?.split('?') ?? [];
    const probes = counts.probes.get(path) ?? 0;
    const mayBeProbe = line.method === 'GET' && (line.userAgent ?? 'homeostat') === 'homeostat';
    if (mayBeProbe && probes < facts.probeCount(path, periodMs)) {
      counts.probes.set(path, probes + 1);
      return;
    }
    counts[outcome] += 1;
    countByRoute(counts, line, facts);
  }

  #writerOf({ entity, source, isSampled }: LogLine): Writer | undefined {
    const key = entityKey(entity);
    if (!this.#writers.has(key) && this.#writers.size < writersMax) {
      const empty = { open: new Map(), showsSuccess: false, countedToMs: null, lastLineAtMs: 0 };
      this.#writers.set(key, { entity, source, isSampled: isSampled === true, ...empty });
    }
    return this.#writers.get(key);
  }
}
