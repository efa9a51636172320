import { flatMap } from '../../../model/collections/flat-map.ts';
import { allowedMs, requestsIn } from '../../../model/deadline.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { onlyRuntimeManaged } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { trustLevelOfIntegration } from '../../integration.ts';
import { redactText } from '../../knowledge/redact.ts';
import { lastErrorOf, latencyOf, snapshotStaleAfterMs } from '../../monitor/monitor.ts';
import type { SeriesId, SeriesStore } from '../../monitor/series-store.ts';
import {
  findSeries,
  lastSampleAtMs,
  lastSampleValue,
  seriesLabelsOf,
  seriesOfEntity,
} from '../../monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs, readOldestValues } from '../../monitor/series-window.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import type { KnownInstances } from './instance-state.ts';

const errorCharsMax = 400;
// Samples older than this many scrape intervals are stale.
const staleCadences = 5;
const staleMsMin = 15_000;
// Minimum time without data before a source or instance is reported as stale. Long enough for an exporter to restart.
const silentMsMin = 75_000;
const collapseRatio = 0.5;
export const instancesToDetectMassLossMin = 4;

/** Finds inventory snapshots and samples that stopped arriving although their source should be reporting. */
export function findStaleData(context: AnalysisContext, known: KnownInstances): Finding[] {
  const { monitor, nowMs } = context;
  const findings: Finding[] = [];
  const cluster: EntityRef = { kind: 'cluster', id: monitor.clusterId };
  const detailOf = (source: string) => {
    const error = lastErrorOf(monitor, source);
    return error === undefined ? {} : { detail: redactText(error).slice(0, errorCharsMax) };
  };
  /** A stale source is one finding; its instances are not reported separately. */
  const onStaleSource = new Set<string>();
  for (const { source, observedAtMs, part } of monitor.parts.values()) {
    // Report stale inventory only for engines. Other sources, such as metrics servers, do not manage any entities.
    if (trustLevelOfIntegration(monitor.integrations, source) !== 'engine') continue;
    const ageMs = nowMs - observedAtMs;
    if (ageMs <= snapshotStaleAfterMs(monitor, source)) continue;
    const what = statement('no-picture', { source, forMs: ageMs, ...detailOf(source) });
    findings.push(stale(cluster, source, observedAtMs, ageMs, what, 'critical'));
    for (const { id } of part.instances ?? []) onStaleSource.add(id);
  }
  const beganAtMs = monitor.beganAtMs ?? nowMs;
  for (const { name, owns } of monitor.integrations) {
    if (monitor.parts.has(name) || owns.length === 0 || nowMs - beganAtMs <= silentMsMin) continue;
    const forMs = nowMs - beganAtMs;
    findings.push(
      stale(
        cluster,
        name,
        beganAtMs,
        forMs,
        statement('no-picture-yet', { source: name, forMs, ...detailOf(name) }),
        'critical',
      ),
    );
  }
  const silentMs = allowedMs(silentMsMin, latencyOf(monitor), requestsIn.read);
  for (const instance of context.inventory.instances) {
    if (instance.state !== 'running' || onStaleSource.has(instance.id)) continue;
    const entity: EntityRef = { kind: 'instance', id: instance.id };
    const [first] = seriesOfEntity(monitor.series, entity);
    if (first === undefined || newestSampleAgeMs(monitor.series, first, nowMs) <= silentMsMin) continue;
    const newest = newestSample(context, entity);
    if (newest === null) continue;
    // No samples are expected from the time when the instance was down or unreachable.
    const sinceMs = Math.max(newest.atMs, instance.startedAtMs ?? 0, known.get(instance.id)?.unknownAtMs ?? 0);
    const forMs = nowMs - sinceMs;
    if (forMs <= Math.max(silentMs, staleCadences * newest.cadenceMs)) continue;
    findings.push(stale(entity, null, sinceMs, forMs, statement('no-samples', { forMs }), 'warning'));
  }
  return findings;
}

function stale(
  entity: EntityRef,
  metric: string | null,
  sinceMs: number,
  ageMs: number,
  explanation: Statement,
  severity: Finding['severity'],
): Finding {
  return {
    kind: 'data-stale',
    entity,
    metric,
    sinceMs,
    score: ageMs / staleMsMin,
    severity,
    model: 'freshness',
    explanation,
  };
}

// A gauge looks frozen after this many identical samples in a row, because real measurements always vary a little.
const frozenSamples = 6;
const frozenSeriesMin = 2;

/** Finds gauges that used to vary and now keep arriving with fresh timestamps and identical values. */
export function findFrozenData(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.instances, (instance): Finding[] => {
    if (instance.state !== 'running') return [];
    const frozen = frozenGaugesOf(context, instance.id, frozenSamples);
    if (frozen === null) return [];
    const sinceMs =
      lastSampleAtMs(context.monitor.series, frozen[0]!)! -
      frozenSamples * context.monitor.series.cadenceMs[frozen[0]!]!;
    const explanation = statement('samples-repeat', { metrics: frozen.length, samples: frozenSamples });
    const entity: EntityRef = { kind: 'instance', id: instance.id };
    return [
      {
        kind: 'data-frozen',
        entity,
        metric: null,
        sinceMs,
        score: 10,
        severity: 'warning',
        model: 'freshness',
        explanation,
      },
    ];
  });
}

/**
 * Returns an instance's frozen gauges. Returns null unless every gauge that used to vary is now constant, and there are
 * at least two.
 */
export function frozenGaugesOf(context: AnalysisContext, instanceId: string, samples: number): SeriesId[] | null {
  const { series } = context.monitor;
  const ids = seriesOfEntity(series, { kind: 'instance', id: instanceId });
  // Check the newest samples first. That rules out most instances without decompressing old samples.
  const constant = ids.filter((id) => isConstant(context, id, samples) && !series.names.isCounter(id));
  if (constant.length < frozenSeriesMin) return null;
  const varying = ids.filter((id) => !series.names.isCounter(id) && usedToVary(context, id));
  const frozen = varying.filter((id) => constant.includes(id));
  // The memory of a quiet process settles, in all its gauges at once.
  const isSettled = frozen.every((id) => series.names.metricOf(id).startsWith('memory.'));
  return isSettled || frozen.length < frozenSeriesMin || frozen.length < varying.length ? null : frozen;
}

function isConstant(context: AnalysisContext, id: SeriesId, samples: number): boolean {
  const { series } = context.monitor;
  const last = lastSampleValue(series, id);
  if (last === 0) return false;
  for (let before = 1; before < samples; before += 1) if (lastSampleValue(series, id, before) !== last) return false;
  return newestSampleAgeMs(series, id, context.nowMs) <= maxSampleGapMs(series, id, staleMsMin);
}

// With long scrape intervals, fewer samples must do to show that a gauge varies.
const variedForMs = 240_000;
const variedSamplesMin = 10;

/** Cache for `usedToVary`. An entry is valid until the series' oldest samples are dropped. */
const variedCache = new WeakMap<SeriesStore, Map<SeriesId, { readonly sinceMs: number; readonly moved: boolean }>>();

/** True if the series' oldest samples almost never repeated. Only then do repeated values suggest frozen telemetry. */
function usedToVary(context: AnalysisContext, id: SeriesId): boolean {
  const { series } = context.monitor;
  const samples = Math.min(
    4 * frozenSamples,
    Math.max(variedSamplesMin, Math.ceil(variedForMs / series.cadenceMs[id]!)),
  );
  if (series.length[id]! < samples + frozenSamples) return false;
  const known = variedCache.get(series) ?? new Map();
  variedCache.set(series, known);
  const sinceMs = series.chunks.firstAtMs(id);
  if (known.get(id)?.sinceMs === sinceMs) return known.get(id)!.moved;
  const oldest = readOldestValues(series, id, samples);
  const moved = oldest.filter((value, i) => i > 0 && value === oldest[i - 1]).length <= 1;
  known.set(id, { sinceMs, moved });
  return moved;
}

// A unit change is reported after this many consecutive samples in the new unit; a single sample may be a glitch.
const otherUnitSamples = 3;

/** Finds series whose samples are rejected because their unit has changed. */
export function findUnitChanges({ monitor, nowMs }: AnalysisContext): Finding[] {
  const { otherUnit } = monitor.series;
  return [...otherUnit].flatMap(([id, { unit, sinceMs, lastAtMs, samples }]): Finding[] => {
    const { entity, metric, unit: expectedUnit } = seriesLabelsOf(monitor.series, id);
    if (samples < otherUnitSamples || nowMs - lastAtMs > maxSampleGapMs(monitor.series, id, staleMsMin)) return [];
    return [
      {
        kind: 'data-unit',
        entity,
        metric,
        sinceMs,
        score: 10,
        severity: 'warning',
        model: 'units',
        explanation: statement('other-unit', {
          metric,
          unit: shownUnit(unit),
          usual: shownUnit(expectedUnit),
          samples,
        }),
      },
    ];
  });
}

/** A unit is untrusted text, so it is shown only if it looks like a unit. */
function shownUnit(unit: string): string | null {
  return /^[\w{}%./[\]*^-]{1,16}$/.test(unit) ? unit : null;
}

// Memory usage above this multiple of the limit is treated as a bad measurement. Real usage can exceed the limit only
// slightly.
const overLimitRatio = 1.05;

/** Finds impossible values: a running process cannot use more memory than its limit. */
export function findImplausibleValues(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.instances, (instance): Finding[] => {
    const entity: EntityRef = { kind: 'instance', id: instance.id };
    const id = findSeries(context.monitor.series, entity, 'memory.usage');
    const { state, memoryLimitBytes: limitBytes } = instance;
    if (id === null || state !== 'running' || limitBytes === null) return [];
    const bytes = lastSampleValue(context.monitor.series, id)!;
    if (
      bytes <= overLimitRatio * limitBytes ||
      newestSampleAgeMs(context.monitor.series, id, context.nowMs) >
        maxSampleGapMs(context.monitor.series, id, staleMsMin)
    )
      return [];
    return [
      {
        kind: 'multivariate',
        entity,
        metric: 'memory.usage',
        sinceMs: null,
        score: 10,
        severity: 'critical',
        model: 'plausibility',
        explanation: statement('over-memory-limit', { bytes, limitBytes }),
      },
    ];
  });
}

function newestSample(context: AnalysisContext, entity: EntityRef): { atMs: number; cadenceMs: number } | null {
  const { series } = context.monitor;
  let newest: { atMs: number; cadenceMs: number } | null = null;
  for (const id of seriesOfEntity(series, entity)) {
    const atMs = lastSampleAtMs(series, id);
    if (atMs !== null && (newest === null || atMs > newest.atMs)) newest = { atMs, cadenceMs: series.cadenceMs[id]! };
  }
  return newest;
}

/**
 * Reports when the inventory lists far fewer instances than in the last hour. Either collection or the whole cluster is
 * broken, so the agent never remediates this.
 */
export function findInventoryCollapse(context: AnalysisContext): Finding[] {
  const most = context.monitor.baselineInstances(context.nowMs);
  const now = onlyRuntimeManaged(context.inventory.instances).length;
  if (most < instancesToDetectMassLossMin || now > collapseRatio * most) return [];
  const entity: EntityRef = { kind: 'cluster', id: context.monitor.clusterId };
  const explanation = statement('instances-unlisted', { listed: now, before: most });
  return [
    {
      kind: 'inventory-collapsed',
      entity,
      metric: null,
      sinceMs: null,
      score: 10,
      severity: 'critical',
      model: 'inventory',
      explanation,
    },
  ];
}
