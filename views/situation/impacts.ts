import { namespaceOf, workloadRef } from '../../agent/analyze/services/service-graph.ts';
import { lostQuorums } from '../../agent/execute/page-impact.ts';
import { lastDecision } from '../../agent/knowledge/blocks.ts';
import { inPlainWords } from '../../agent/knowledge/briefing/plain-words.ts';
import {
  applicationsOfIncident,
  withoutWorkOfOthers,
  workImpacts,
  workloadsBehind,
  workloadsOfIncident,
} from '../../agent/knowledge/briefing/work-impacts.ts';
import { workloadImpacts } from '../../agent/knowledge/briefing/workload-impacts.ts';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import { dated } from '../../agent/knowledge/dated-figures.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import { quorumImpactTitle } from '../../agent/knowledge/quorum-impact.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { t, term } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { freshnessMetric } from '../../model/pipeline/stage.ts';
import type { Signal } from '../../model/signal.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';
import { knownBudgetRatio } from '../../model/telemetry/slo-status.ts';
import { upcomingFailureOf } from '../breaks-next/breaks-next.ts';
import { certaintyText, upcomingFailureHeadline } from '../breaks-next/text.ts';
import type { UpcomingFailure } from '../breaks-next/types.ts';
import { metricLabel, seriesLabel } from '../metric-label.ts';
import { sparedMsOf } from './benefit.ts';
import { amountText, chartOf, chartOfUpcomingFailure, limitReachedAtMs, roughDuration } from './chart.ts';
import { sharedNamePrefix, withOwnNames } from './own-names.ts';
import type { SituationSources } from './sources.ts';
import type { SituationImpact } from './types.ts';

type Draft = Pick<SituationImpact, 'kind' | 'entity' | 'title' | 'detail' | 'sinceMs'> &
  Partial<Pick<SituationImpact, 'sloId' | 'sliId' | 'incidentStartMs' | 'budgetRatio' | 'chart'>> & {
    readonly metric?: string;
    readonly limit?: number;
  };

const worstFirst = ['writes-rejected', 'bad-work', 'slo-missed', 'unavailable', 'forecast', 'degraded'] as const;
const chartsMax = 3;
/** The SLIs of one fault turn bad a few scrapes apart. */
const sameOnsetMs = 60_000;

export const raisedSignalsOf = ({ knowledge }: SituationSources, { signalIds }: Incident): Signal[] =>
  signalIds.flatMap((id) => knowledge.signals.get(id) ?? []);

/** Accepting an incident closes it, but a group without a quorum still takes no writes. */
export const acceptedOutages = ({ knowledge }: SituationSources): Signal[] =>
  [...knowledge.accepted.values()]
    .flat()
    .flatMap(({ signal }) => knowledge.signals.get(signal.id) ?? [])
    .filter(({ kind, severity }) => kind === 'quorum-at-risk' && severity === 'critical');

/** What users of the cluster lose now, or are about to lose. */
export function impactsOf(
  sources: SituationSources,
  incidents: readonly Incident[],
  others: readonly Signal[] = [],
): SituationImpact[] {
  const signals = [...new Set([...incidents.flatMap((one) => raisedSignalsOf(sources, one)), ...others])];
  const drafts = [
    ...badWork(sources, incidents),
    ...missedSlos(sources),
    ...signals.flatMap((signal) => impactOfSignal(sources, signal) ?? []),
    ...workloadImpacts(sources.inventory, signals).map(
      ({ title, detail, ...impact }): Draft => ({
        ...impact,
        title: renderStatement(title),
        detail: renderStatement(detail),
      }),
    ),
  ];
  if (!drafts.some(({ kind }) => kind === 'slo-missed' || kind === 'forecast'))
    drafts.push(...incidents.flatMap((one) => rehearsedLoss(sources, one)));
  drafts.sort((a, b) => worstFirst.indexOf(a.kind) - worstFirst.indexOf(b.kind));
  const withSlo = new Set(drafts.flatMap(({ sloId, entity }) => (sloId ? entityKey(entity) : [])));
  const distinct = drafts.filter(
    ({ kind, entity, metric }) => !(kind === 'degraded' && metric && withSlo.has(entityKey(entity))),
  );
  const bySubject = Map.groupBy(
    distinct,
    ({ entity, metric, sloId, sliId }) => sliId ?? sloId ?? `${entityKey(entity)} ${metric}`,
  );
  const prefix = sharedNamePrefix(sources);
  return [...bySubject.values()].map(([worst], index) => {
    const { metric, limit = null, chart, ...draft } = worst!;
    return {
      sloId: null,
      budgetRatio: null,
      ...draft,
      title: withOwnNames(draft.title, prefix),
      level: draft.kind === 'forecast' || draft.kind === 'degraded' ? 'warning' : 'critical',
      chart: metric && index < chartsMax ? (chart ?? chartOf(sources, { entity: draft.entity, metric, limit })) : null,
    };
  });
}

/** Leaves out the SLOs that are missed for other reasons, unless the twin says that the incident's plan helps. */
export function impactsOfIncident(sources: SituationSources, incident: Incident): SituationImpact[] {
  const { knowledge, inventory = null } = sources;
  const signals = [
    ...raisedSignalsOf(sources, incident),
    ...lostQuorums({ knowledge, monitor: { inventory } }, incident),
  ];
  const plan = lastDecision(knowledge, incident)?.plan;
  const all = impactsOf(sources, [{ ...incident, signalIds: signals.map(({ id }) => id) }]);
  // The twin sums the loss over all SLOs, so it cannot tell several apart.
  const helps = plan && sparedMsOf(plan) > 0 && sources.status?.slos.length === 1;
  const isOwn = inApplicationOf(sources, incident);
  return all
    .filter((impact) => impact.sliId === undefined || isOwn(impact))
    .filter(({ kind, entity }) => kind !== 'slo-missed' || helps || signals.some((one) => explainsMissOf(entity, one)));
}

/** Tells an impact on an incident's own applications from one that is known to be elsewhere, or to have an unrelated incident. */
export function inApplicationOf({ status, inventory, knowledge }: SituationSources, incident: Incident) {
  const applications = status?.applications ?? [];
  const work = applicationsOfIncident(applications, inventory, incident);
  const own = withoutWorkOfOthers(work, incident, knowledge.incidents.values());
  // The cluster's own workloads are in no application.
  const homeOf = (id: string) => applications.find(({ workloadIds }) => workloadIds.includes(id)) ?? namespaceOf(id);
  const ownIds = new Set(workloadsOfIncident(inventory, incident));
  const homes = new Set([...ownIds].map(homeOf));
  const otherIds = new Set(
    openListedIncidents(knowledge)
      .filter(({ id, waitsFor }) => id !== incident.id && id !== incident.stormId && waitsFor !== incident.id)
      .flatMap(({ workloadIds = [] }) => workloadIds),
  );
  return ({ entity, sliId }: SituationImpact): boolean => {
    if (sliId !== undefined) return own.some(({ slis }) => slis.some(({ id }) => id === sliId));
    const hurt = workloadsBehind(inventory, entity);
    if (hurt.length > 0 && hurt.every((id) => otherIds.has(id) && !ownIds.has(id))) return false;
    return homes.size === 0 || hurt.length === 0 || hurt.some((id) => homes.has(homeOf(id)));
  };
}

/** Weak counts show at once too, but only as a warning. */
function badWork({ status, knowledge }: SituationSources, incidents: readonly Incident[]): Draft[] {
  const starts = incidents.map((incident) => incidentStartMs(knowledge, incident));
  const startNear = (sinceMs: number) => {
    const startMs = starts.find((atMs) => Math.abs(atMs - sinceMs) <= sameOnsetMs);
    return startMs === undefined ? {} : { incidentStartMs: startMs };
  };
  return workImpacts(status?.applications ?? [], incidents[0]).map(({ sli, title, detail }) => ({
    kind: sli.isTrusted && sli.reason !== 'catching-up' ? 'bad-work' : 'degraded',
    entity: workloadRef(sli.workloadId),
    title: renderStatement(title),
    detail: renderStatement(detail),
    sinceMs: sli.sinceMs,
    ...startNear(sli.sinceMs),
    sliId: sli.id,
  }));
}

/** A replica group has the id of its queue, and delays it only once the quorum is lost. */
export const explainsMissOf = (subject: EntityRef, { entity, severity }: Signal) =>
  entity.id === subject.id && (entity.kind !== 'replica-group' || severity === 'critical');

const unitOf = (metric: string) => (metric === freshnessMetric ? 'ms' : (wellKnownMetric(metric)?.unit ?? ''));

const sloDetail = ({ inventory }: SituationSources, entity: EntityRef, metric: string, value: number, bound: number) =>
  `${seriesLabel(inventory, entity, metric)} ${amountText(value, unitOf(metric))} (SLO ${amountText(bound, unitOf(metric))})`;

function missedSlos(sources: SituationSources): Draft[] {
  return (sources.status?.slos ?? []).flatMap((slo): Draft[] => {
    const { sloId, value, objective, badSinceMs } = slo;
    const budgetRatio = knownBudgetRatio(slo);
    if (objective === undefined || badSinceMs === undefined || value === null) return [];
    const { entity, metric, bound: limit } = objective;
    const title = t`${entity.id} misses its SLO ${sloId}`;
    const detail = sloDetail(sources, entity, metric, value, limit);
    return [{ kind: 'slo-missed', entity, title, detail, sinceMs: badSinceMs, sloId, budgetRatio, metric, limit }];
  });
}

function impactOfSignal(sources: SituationSources, signal: Signal): Draft | null {
  const { kind, entity, severity, sinceMs, condition } = signal;
  if (severity === 'info') return null;
  if (kind === 'quorum-at-risk') return quorumImpact(sources, signal);
  const upcoming = upcomingFailureOf(sources.knowledge, signal, sources.nowMs);
  if (upcoming?.source === 'resource') return resourceImpact(signal, upcoming);
  if (kind === 'trend-to-limit' || kind === 'slo-at-risk') return forecastImpact(sources, signal);
  if (kind === 'backlog-growing') {
    const title = t`The backlog of ${entity.id} is growing`;
    const detail = renderStatement(dated(inPlainWords(signal.explanation), signal.atMs, sources.nowMs));
    return { kind: 'degraded', entity, title, detail, sinceMs, metric: 'queue.depth' };
  }
  if (condition?.dueAtMs === undefined || condition.dueAtMs <= sources.nowMs) return null;
  const title = t`${entity.id} has about ${roughDuration(condition.dueAtMs - sources.nowMs)} left`;
  return {
    kind: 'forecast',
    entity,
    title,
    detail: renderStatement(dated(condition.summary, signal.atMs, sources.nowMs)),
    sinceMs: null,
  };
}

function resourceImpact({ entity, metric, trust }: Signal, row: UpcomingFailure): Draft {
  return {
    kind: row.stage === 'full' ? 'degraded' : 'forecast',
    entity,
    title: upcomingFailureHeadline(row) + (trust === 'pushed' ? t` (${term(trust)} only)` : ''),
    detail: [row.reasons[0], certaintyText(row)].filter(Boolean).join('; '),
    sinceMs: null,
    ...(metric !== null && { metric }),
    chart: chartOfUpcomingFailure(row),
  };
}

function quorumImpact({ inventory }: SituationSources, signal: Signal): Draft {
  const { entity, explanation } = signal;
  const isLost = signal.severity === 'critical';
  const members = inventory?.replicaGroups.find(({ id }) => id === entity.id)?.members ?? [];
  const inSync = members.filter((one) => one.online && one.inSync).length;
  const isCounted = explanation.code === 'members-in-sync' && inSync < members.length;
  return {
    kind: explanation.code === 'state-hidden' ? 'unavailable' : isLost ? 'writes-rejected' : 'degraded',
    entity,
    title: renderStatement(quorumImpactTitle(signal)),
    detail: isCounted ? t`${inSync} of ${members.length} replicas in sync` : renderStatement(explanation),
    // The signal may have begun as a warning. It was last journalled when it became critical.
    sinceMs: isLost ? signal.atMs : signal.sinceMs,
  };
}

/** The twin foresees a loss minutes before a trend shows it. */
function rehearsedLoss({ knowledge, nowMs }: SituationSources, incident: Incident): Draft[] {
  const { plan, actions, outcome } = lastDecision(knowledge, incident) ?? {};
  if (plan === undefined || actions?.size || outcome || incident.pendingRecovery) return [];
  const { rehearsal, atMs } = currentRehearsalOf(plan);
  if (rehearsal.status !== 'rehearsed') return [];
  const { doNothing, horizonMs, service } = rehearsal;
  // Once the loss should have begun and has not, the rehearsal was wrong.
  if (service || sparedMsOf(plan) === 0 || nowMs > atMs + horizonMs - doNothing[0]) return [];
  const detail = t`about ${roughDuration(doNothing[1])} of SLO loss in the next ${roughDuration(horizonMs)}`;
  const { entity } = plan.cause;
  return [{ kind: 'forecast', entity, title: t`${entity.id} puts an SLO at risk`, detail, sinceMs: null }];
}

function forecastImpact(
  sources: SituationSources,
  { entity, metric, numbers, explanation, trust, atMs: seenAtMs }: Signal,
): Draft | null {
  if (metric === null) return null;
  const slo = sources.status?.slos.find(
    ({ objective }) => objective?.metric === metric && isSameEntity(objective.entity, entity),
  );
  const atMs = limitReachedAtMs(sources, entity, metric);
  const left = atMs === null ? null : roughDuration(atMs - sources.nowMs);
  const base = { kind: 'forecast', entity, metric, sinceMs: null } as const;
  if (slo?.objective && slo.value !== null) {
    const { sloId, value, objective } = slo;
    const title = left ? t`${entity.id} will miss its SLO in about ${left}` : t`The SLO of ${entity.id} is at risk`;
    const detail = sloDetail(sources, entity, metric, value, objective.bound);
    return { ...base, title, detail, sloId, budgetRatio: knownBudgetRatio(slo), limit: objective.bound };
  }
  const title = left
    ? t`${entity.id} will reach the limit of its ${metricLabel(metric)} in about ${left}`
    : t`${entity.id} is nearing the limit of its ${metricLabel(metric)}`;
  return {
    ...base,
    title: title + (trust === 'pushed' ? t` (${term(trust)} only)` : ''),
    // The signal's own text has the time that was left when it was raised.
    detail:
      numbers?.limit === undefined
        ? renderStatement(dated(explanation, seenAtMs, sources.nowMs))
        : t`the limit is ${amountText(numbers.limit, numbers.unit)}`,
    ...(numbers?.limit !== undefined && { limit: numbers.limit }),
  };
}
