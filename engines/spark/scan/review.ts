import type { ClusterScanResult } from '../../../agent/integration.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { diagnoseSparkRun, sparkErrorExcerpt } from '../diagnose.ts';
import type { SparkSettings } from '../settings.ts';
import { archivedSparkRun } from '../spark.ts';
import type { SparkProfile } from './profile.ts';
import { garbageCollectionWaste, idleCoresWaste, sizedFromMs, smallFileWastes, unusedMemoryWaste } from './waste.ts';

/** The failures and the waste of one application. */
export function reviewSparkApplication(
  profile: SparkProfile,
  log: { name: string; writtenAtMs: number; isCompacted: boolean },
  settings: SparkSettings,
  nowMs: number,
): ClusterScanResult {
  const {
    replay: { telemetry },
    durationMs,
    totals,
  } = profile;
  const id = sparkErrorExcerpt(profile.appId || log.name);
  const run = archivedSparkRun({ appId: id, endedAtMs: telemetry.endedAtMs, writtenAtMs: log.writtenAtMs });
  // A review also reports what is too small for an incident, if it is large for this application.
  const limits = {
    ...settings,
    skewedAfter: Math.min(settings.skewedAfter, Math.max(3_000, durationMs / 10)),
    spillAbove: Math.min(settings.spillAbove, Math.max(16 * 2 ** 20, totals.shuffledBytes / 10)),
  };
  const { conditions, job } = diagnoseSparkRun(
    { run, telemetry, isRead: true, exception: '', archived: telemetry, isPending: false, problem: null },
    limits,
    nowMs,
  );
  const gc = garbageCollectionWaste(profile);
  // A stream needs its headroom, and an incomplete run does not show what a whole one needs.
  const canSize = job.state === 'succeeded' && telemetry.queries.length === 0 && !log.isCompacted;
  const isShortOfMemory =
    gc !== null ||
    telemetry.stages.some(({ spilledBytes }) => spilledBytes > 0) ||
    conditions.some(({ type }) => type !== 'spark-skew');
  const isSkewed = conditions.some(({ type }) => type === 'spark-skew');
  const wastes = [
    gc,
    canSize && !isSkewed && idleCoresWaste(profile),
    canSize && !isShortOfMemory && unusedMemoryWaste(profile),
    ...smallFileWastes(profile),
  ];
  const base = {
    entity: { kind: 'job', id },
    object: run.object,
    explains: [],
    reason: null,
    evidence: [],
    severity: 4,
    confidence: 0.8,
  } as const;
  const advice = wastes.flatMap((one): Condition[] => (one ? [{ ...base, key: `${id}/${one.type}`, ...one }] : []));
  const source = templated(phrase('Application {0}, in {1}'), sparkErrorExcerpt(profile.name || id), log.name);
  const lacksPeak = canSize && durationMs >= sizedFromMs && profile.peakHeapBytes === 0;
  return {
    conditions: [...conditions, ...advice].map((one) => ({ ...one, evidence: [...one.evidence, source] })),
    notes: [
      ...(telemetry.endedAtMs === null
        ? [t`${id}: the log has no end; the application still runs, or its driver was killed.`]
        : []),
      ...(canSize
        ? []
        : [t`${id}: cores and memory were not checked; that needs the whole log of a batch run that succeeded.`]),
      ...(lacksPeak
        ? [t`${id}: memory was not checked; set spark.executor.metrics.pollingInterval=1s to record its peak.`]
        : []),
    ],
  };
}
