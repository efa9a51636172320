import { trustLevelOfIntegration } from '../agent/integration.ts';
import { type Monitor, type ObservationRejectionReason, snapshotStaleAfterMs } from '../agent/monitor/monitor.ts';
import { newestSampleAgeMs, sampleCompletenessRatio } from '../agent/monitor/series-window.ts';
import type { SourceState } from '../agent/monitor/sources.ts';
import { nearestValueHint } from '../agent/policy/lint/invalid-values.ts';
import { phrase, t, translated } from '../model/messages/language.ts';
import type { TrustLevel } from '../model/observation.ts';
import { mean } from '../model/statistics.ts';
import { escapeForDisplay } from '../model/text.ts';
import { commandProblems } from './command-results.ts';

/** The last problem that a collector reported for its source. */
export interface SourceProblem {
  readonly says: string;
  readonly atMs: number;
}

/** The number of samples and log lines of one source dropped for one reason since startup. */
export interface DroppedTelemetry {
  readonly reason: ObservationRejectionReason;
  readonly count: number;
  readonly says: string;
  /** How to fix it; null if no action is needed. */
  readonly fix: string | null;
}

/** The status of one telemetry source. */
export interface SourceRow {
  readonly name: string;
  readonly trust: TrustLevel;
  /**
   * `speaks`: the source is reporting. `silent`: its inventory update is overdue. `quiet`: it has sent nothing since
   * startup.
   */
  readonly state: 'speaks' | 'silent' | 'quiet';
  /** Age of the source's last inventory snapshot, ms; null if it provides none. */
  readonly pictureAgeMs: number | null;
  /** Age of the newest sample, log line or alert, ms; `lateMs` is its delivery delay. Null until data arrives. */
  readonly newestAgeMs: number | null;
  readonly lateMs: number | null;
  /**
   * Number of series from this source. A series that several sources send counts for the first one. `seriesNow` counts
   * only series with data in the last 10 min.
   */
  readonly series: number;
  readonly seriesNow: number;
  /** Share of the expected samples that actually arrived, from 0 to 1. Null until the sampling interval is known. */
  readonly completeRatio: number | null;
  readonly leftOut: readonly DroppedTelemetry[];
  /** Null if the collector has reported no problem for 10 min. */
  readonly problem: SourceProblem | null;
}

const lookBackMs = 600_000;

/** Every source that is configured or has sent data, in configuration order. */
export function sourcesView(
  monitor: Monitor,
  problems: ReadonlyMap<string, SourceProblem>,
  nowMs: number,
): SourceRow[] {
  const { integrations, sources, refused, rawParts } = monitor;
  // Leave out integrations that only send pages, since they provide no telemetry.
  const collectors = integrations.filter(({ trust, owns }) => trust !== 'engine' || owns.length > 0);
  const names = new Set([
    ...collectors.map(({ name }) => name),
    ...rawParts.keys(),
    ...sources.keys(),
    ...refused.keys(),
  ]);
  return [...names].map((name) => {
    const trust = integrations.some((one) => one.name === name)
      ? trustLevelOfIntegration(integrations, name)
      : 'pushed';
    const newest = sources.get(name)?.newest ?? null;
    const snapshot = rawParts.get(name);
    const pictureAgeMs = snapshot === undefined ? null : nowMs - snapshot.observedAtMs;
    const problem = problems.get(name);
    const isSilent = pictureAgeMs !== null && pictureAgeMs > snapshotStaleAfterMs(monitor, name);
    return {
      name,
      trust,
      state: snapshot === undefined && newest === null ? 'quiet' : isSilent ? 'silent' : 'speaks',
      pictureAgeMs,
      newestAgeMs: newest === null ? null : nowMs - newest.observedAtMs,
      lateMs: newest === null ? null : newest.receivedAtMs - newest.observedAtMs,
      ...seriesOf(sources.get(name), nowMs),
      leftOut: [...(refused.get(name) ?? [])].map(([reason, count]) => {
        const { says, fix } = refusals[reason];
        const named = reason === 'unknown-entity' ? unknownWorkloadOf(monitor, name, nowMs) : null;
        return { reason, count, says: translated(says), fix: fix && translated(fix), ...named };
      }),
      problem: problem === undefined || nowMs - problem.atMs > lookBackMs ? null : problem,
    };
  });
}

/** The queries and probes that measure nothing now, and the samples that are being dropped for their name. */
export function currentSourceProblems(
  monitor: Monitor,
  problems: ReadonlyMap<string, SourceProblem>,
  nowMs: number,
): { sourceProblems?: string[] } {
  const sourceProblems = monitor.integrations.flatMap(({ name, trust }) => {
    if (trust !== 'queried') return [];
    const [problem, unknown] = [problems.get(name), unknownWorkloadOf(monitor, name, nowMs)];
    return [
      ...(problem && nowMs - problem.atMs <= snapshotStaleAfterMs(monitor, name) ? [problem.says] : []),
      ...(unknown ? [t`samples dropped: ${unknown.says}; ${unknown.fix}`] : []),
    ].map((text) => escapeForDisplay(`${name}: ${text}`, 500));
  });
  sourceProblems.push(...commandProblems(monitor));
  return sourceProblems.length === 0 ? {} : { sourceProblems };
}

function unknownWorkloadOf(monitor: Monitor, source: string, nowMs: number) {
  const unknown = monitor.unknownWorkloads.get(source);
  if (unknown === undefined || nowMs - unknown.atMs > snapshotStaleAfterMs(monitor, source)) return null;
  const id = escapeForDisplay(unknown.id, 200);
  const known = monitor.observedInventory?.workloads.map((workload) => workload.id) ?? [];
  return {
    says: `${translated(refusals['unknown-entity'].says)} (${t`such as ${`workload/${id}`}`})`,
    fix: escapeForDisplay(nearestValueHint(id, known)),
  };
}

function seriesOf(stats: SourceState | undefined, nowMs: number) {
  if (stats?.store == null) return { series: 0, seriesNow: 0, completeRatio: null };
  const { store, series } = stats;
  const all = [...series].filter((id) => store.length[id]! > 0);
  const fresh = all.filter((id) => newestSampleAgeMs(store, id, nowMs) < lookBackMs);
  const ratios = fresh.flatMap((id) => sampleCompletenessRatio(store, id, nowMs, lookBackMs) ?? []);
  const completeRatio = ratios.length === 0 ? null : mean(ratios);
  return { series: all.length, seriesNow: fresh.length, completeRatio };
}

const narrower = phrase('collect less: set `scope: { metrics: [...] }` on its integration');

/** The explanation and the fix for each reason why telemetry is dropped. */
const refusals: Readonly<Record<ObservationRejectionReason, Pick<DroppedTelemetry, 'says' | 'fix'>>> = {
  'known-better': { says: phrase('a more trusted source reports the same series'), fix: null },
  'unknown-entity': {
    says: phrase('the entity is not in any inventory'),
    fix: phrase('configure the engine that runs it'),
  },
  'ahead-of-time': {
    says: phrase('the timestamp is in the future'),
    fix: phrase('synchronize both clocks (NTP)'),
  },
  'too-late': { says: phrase('older than the retention window'), fix: phrase('reduce the delay at the sender') },
  'not-a-number': { says: phrase('not a finite number, or no timestamp'), fix: null },
  'unit-changed': {
    says: phrase('the unit has changed'),
    fix: phrase('make the exporter use one unit'),
  },
  full: { says: phrase('the series limit is reached'), fix: narrower },
  'too-much-at-once': { says: phrase('more data than one cycle can process'), fix: narrower },
  'out-of-scope': { says: phrase('excluded by the `scope` of its integration'), fix: null },
  'too-many-bytes': {
    says: phrase('over the per-minute volume limit of its `scope`'),
    fix: phrase('raise `scope.bytes`'),
  },
  'too-many-series': {
    says: phrase('over the series limit of its `scope`'),
    fix: phrase('raise `scope.series`, or narrow `scope.metrics`'),
  },
};
