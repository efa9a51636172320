import type { Condition, ConditionType, ReportedCondition } from '../../../model/conditions/condition.ts';
import { findEngineConditionType } from '../../../model/conditions/engine-condition-types.ts';
import { memberDownType } from '../../../model/conditions/member-down.ts';
import { entityKey } from '../../../model/entity.ts';
import type { TrustLevel } from '../../../model/observation.ts';
import { pipelineConditionTypes, suspectedLossTitle } from '../../../model/pipeline/condition-types.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { trustLevelOfIntegration } from '../../integration.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { entitiesCoveredBy, entityAndOwnerKeys } from '../incidents/condition-coverage.ts';
import { checkpointAllowanceMs } from '../pipeline/checkpointed-groups.ts';
import { type AnalysisContext, conditionSignalId, type Finding, withoutTrustSuffix } from '../signals/finding.ts';

/** Since when each condition has been reported continuously, by signal id. */
export type ConditionStartTimes = Map<string, { sinceMs: number; lastMs: number }>;

/**
 * A condition may disappear for this long and still count as continuous, because a crash loop briefly looks healthy.
 */
const gapMs = 5_000;

const sharedTypes = [memberDownType, ...Object.values(pipelineConditionTypes)];

/** Default settings for a fault type that no integration has declared, so that such a fault is still reported. */
const undeclared = (id: string): ConditionType => ({
  id,
  title: id,
  layer: 'workload',
  severity: 3,
  holdDownMs: 60_000,
});

/**
 * An unconfirmed fault is at most SEV3. It is unconfirmed if only log text shows it, or if it has not yet lasted long
 * enough.
 */
const unconfirmedSeverity = 3;

/** A fault that is currently reported, and how long it must last before it raises a signal. */
export interface CurrentCondition {
  readonly condition: ReportedCondition;
  readonly holdDownMs: number;
  readonly harm?: true;
}

export function currentCondition(reported: Condition, type: ConditionType, source: string): CurrentCondition {
  const { layer, runbook, holdDownMs } = type;
  const title = reported.loss && reported.suspected ? suspectedLossTitle : type.title;
  const given = reported.severity ?? type.severity;
  // A loss always pages.
  const declared = reported.loss !== undefined && given === 4 ? 3 : given;
  const unconfirmed = declared < unconfirmedSeverity ? unconfirmedSeverity : declared;
  const severity = reported.suspected ? (reported.provenSeverity ?? unconfirmed) : declared;
  return {
    condition: { ...reported, source, title, layer, severity, ...(runbook !== undefined && { runbook }) },
    holdDownMs,
  };
}

/**
 * Returns the faults that integrations report, for one trust level (engine, queried or pushed). If an integration goes
 * silent, its last report stays in effect.
 */
export function reportedConditions(
  { parts, integrations, causes, pipeline, programs }: Monitor,
  trust: TrustLevel,
): CurrentCondition[] {
  return [...parts.values()].flatMap(({ source, part: { conditions = [] } }) => {
    if (conditions.length === 0 || trustLevelOfIntegration(integrations, source) !== trust) return [];
    const own = integrations.find(({ name }) => name === source)?.conditions ?? [];
    const types = new Map([...causes.all, ...own, ...sharedTypes].map((one) => [one.id, one]));
    const knownBetter = trust === 'engine' ? undefined : stagesOfEngines({ parts, integrations });
    return conditions
      .filter(({ entity, type }) => !programs.rules.has(type) && !knownBetter?.has(entityKey(entity)))
      .filter((one) => !isDoubtOfReading(one) || checkpointAllowanceMs(pipeline, one.entity) === 0)
      .map((one) => currentCondition(one, types.get(one.type) ?? undeclared(one.type), source));
  });
}

/** Brokers can only guess whether a client without members reads, whereas the engine of a job knows. */
const isDoubtOfReading = ({ type, loss, suspected }: Condition) =>
  (loss && suspected) || type === 'consumer-stopped-early';

/** An engine knows more of its own stages than their exported metrics show. */
function stagesOfEngines({ parts, integrations }: Pick<Monitor, 'parts' | 'integrations'>): Set<string> {
  const own = [...parts.values()].filter(({ source }) => trustLevelOfIntegration(integrations, source) === 'engine');
  return new Set(own.flatMap(({ part }) => part.stages?.map(({ entity }) => entityKey(entity)) ?? []));
}

/**
 * Returns a finding for each reported fault that has lasted long enough. A fault that explains a critical signal is
 * returned at once, because an incident is already open.
 */
export function findConditions(
  current: readonly CurrentCondition[],
  onsets: ConditionStartTimes,
  { monitor, raised, nowMs }: { monitor: Monitor; raised: () => readonly Signal[]; nowMs: number },
): Finding[] {
  const ids = new Set(current.map(({ condition }) => conditionSignalId(condition)));
  for (const [id, { lastMs }] of onsets) if (!ids.has(id) && Math.abs(nowMs - lastMs) > gapMs) onsets.delete(id);
  if (current.length === 0 || monitor.observedInventory === null) return [];
  const topology = topologyOf(monitor.observedInventory);
  const signals = raised();
  const known = new Set(signals.map(({ id }) => withoutTrustSuffix(id)));
  const critical = signals.filter(({ severity, kind }) => severity === 'critical' && kind !== 'condition');
  const failing = new Set(critical.flatMap(({ entity }) => entityAndOwnerKeys(entity, topology)));
  const found = new Map<string, Finding>();
  for (const { condition, holdDownMs, harm } of current) {
    const id = conditionSignalId(condition);
    const sinceMs = Math.min(onsets.get(id)?.sinceMs ?? nowMs, nowMs);
    onsets.set(id, { sinceMs, lastMs: nowMs });
    const hasHoldDownElapsed = nowMs - sinceMs >= holdDownMs;
    if (
      found.has(id) ||
      !(hasHoldDownElapsed || known.has(id) || entitiesCoveredBy(condition).some((key) => failing.has(key)))
    )
      continue;
    const isCapped = !hasHoldDownElapsed && condition.severity < unconfirmedSeverity;
    const reported: ReportedCondition = isCapped ? { ...condition, severity: unconfirmedSeverity } : condition;
    found.set(id, { ...findingOf(reported, sinceMs), condition: reported, ...(harm && { harm }) });
  }
  return [...found.values()];
}

/**
 * Returns a finding for each fault that an engine reports with measured values. Short-lived faults are filtered out
 * later, when findings become signals.
 */
export function findEngineConditions({ inventory, topology, monitor, nowMs }: AnalysisContext): Finding[] {
  return (inventory.complaints ?? []).flatMap((condition): Finding[] => {
    const { kind, entity } = condition;
    const type = findEngineConditionType(kind);
    const instance = entity.kind === 'instance' ? topology.instances.get(entity.id) : undefined;
    // Skip an instance that is not running; its state is already reported as a separate finding.
    if (instance !== undefined && instance.state !== 'running') return [];
    if (type?.isStale?.(condition, instance?.startedAtMs ?? Number.POSITIVE_INFINITY)) return [];
    if (
      kind === 'consumer-stalled' &&
      Math.abs(nowMs - condition.sinceMs) < checkpointAllowanceMs(monitor.pipeline, entity)
    )
      return [];
    const { severity } = type ?? undeclared(kind);
    const finding = findingOf({ entity, severity, summary: statement('complaint', { complaint: condition }) }, null);
    return [{ ...finding, kind, score: Math.max(finding.score, type?.score?.(condition) ?? 0) }];
  });
}

function findingOf(
  { entity, summary, suspected, severity }: Pick<ReportedCondition, 'entity' | 'summary' | 'suspected' | 'severity'>,
  sinceMs: number | null,
): Finding {
  return {
    kind: 'condition',
    entity,
    metric: null,
    sinceMs,
    score: 10,
    severity: suspected || severity === 4 ? 'warning' : 'critical',
    model: 'inventory',
    explanation: summary,
  };
}
