import { isPagingAction } from '../../model/actions.ts';
import { isSameEntity } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { nearLimitRatio } from '../../model/prediction/predictor.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { incidentSeverityOf } from '../analyze/incidents/severity.ts';
import { leadingTrack, type ResourceState, tracksOf } from '../analyze/predict/resources/tracks.ts';
import { raisedPages } from '../guard/escalation.ts';
import { acknowledgementsOf } from '../knowledge/acknowledgements.ts';
import { actionHistory } from '../knowledge/action-history.ts';
import {
  lastDecision,
  noPlanRemediationBlock,
  type RemediationBlock,
  remediationBlocksOfIncident,
} from '../knowledge/blocks.ts';
import { exhaustionsOfIncident, type IncidentExhaustion, isUrgentStage } from '../knowledge/exhaustions.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { adviceOf } from '../knowledge/model-advice.ts';
import { isModelReading, type Planner } from '../plan/planner-state.ts';

/* A resource that runs out pages by its time left, unless the agent will prevent that by itself. */

/** What paging remembers about an incident's predictions. */
export interface ExhaustionWatch {
  obstructedSinceMs?: number | undefined;
  /** An unattended plan has waited or run for the incident. */
  wasOnCourse?: boolean;
  isNoticeSent?: boolean;
}

export interface ExhaustionScope {
  readonly knowledge: Knowledge;
  readonly planner: Pick<Planner, 'byIncident'>;
  readonly analysis: { readonly resources: ResourceState };
}

type ExhaustionNews =
  | { readonly kind: 'notice'; readonly block: RemediationBlock | null }
  | { readonly kind: 'page'; readonly block: RemediationBlock; readonly isRepeat: boolean };

/** A notice waits for the planner, so that it can say what the agent will do. */
const noticeDelayMs = { usual: 30_000, imminent: 10_000 };

/** Until this long before a failure, its page waits for the language model, which may choose a repair that runs alone. */
const modelMayChooseUntilMs = 2.25 * minuteMs;

/** Whether an incident's resources call for a notice or a page now. Updates `watch`. */
export function exhaustionNewsOf(
  { knowledge, planner, analysis }: ExhaustionScope,
  incident: Incident,
  watch: ExhaustionWatch,
  nowMs: number,
): ExhaustionNews | null {
  const all = exhaustionsOfIncident(knowledge, incident);
  const mayLevelOff = adviceOf(knowledge, incident.id)?.isHarmed === false;
  const urgent = all.filter(
    (one) => isUrgentStage(one.exhaustion.stage) && !(mayLevelOff && hasRoom(analysis.resources, one)),
  );
  const mayBePlanned =
    isModelReading(planner, incident.id) &&
    urgent.every(({ expectedAtMs }) => expectedAtMs - nowMs > modelMayChooseUntilMs);
  const obstacles = obstaclesToPrevention(knowledge, incident, urgent, nowMs).filter(
    ({ code }) => !mayBePlanned || code !== 'PLAN_NONE',
  );
  const [block] = obstacles;
  watch.obstructedSinceMs = block && Math.min(watch.obstructedSinceMs ?? nowMs, nowMs);
  if (block !== undefined) {
    const leftMs = (urgent[0]?.soonestAtMs ?? nowMs) - nowMs;
    if (nowMs - (watch.obstructedSinceMs ?? nowMs) < patienceFor(obstacles, watch, leftMs)) return null;
    // Whoever has just approved one replica's restart is still there for the next.
    const isJustNow = ({ atMs }: { readonly atMs: number }) =>
      Math.abs(nowMs - atMs) < Math.max(actMs, Math.min(answerMs, leftMs / 4));
    if (acknowledgementsOf(knowledge, incident.id).some(isJustNow)) return null;
    return { kind: 'page', block, isRepeat: hasPagedAbout(knowledge, incident, urgent) };
  }
  if (all.length === 0) return null;
  watch.wasOnCourse ||= urgent.length > 0 && lastDecision(knowledge, incident)?.verdict != null;
  const isKnown = watch.isNoticeSent || knowledge.notifications.has(incident.id) || knowledge.calls.has(incident.id);
  const isImminent = all.some(({ soonestAtMs }) => soonestAtMs - nowMs < answerMs);
  if (isKnown || Math.abs(nowMs - incident.openedAtMs) < noticeDelayMs[isImminent ? 'imminent' : 'usual']) return null;
  const blocks = remediationBlocksOfIncident(knowledge, incident, nowMs);
  return { kind: 'notice', block: blocks.find(({ code }) => code !== 'GUARD_NOT_DUE') ?? blocks[0] ?? null };
}

/**
 * The language model can read where a pool, a cache or a rotation will stop by itself. If it expects no failure, the page waits
 * to see that, but only for as long as this holds.
 */
function hasRoom(resources: ResourceState, { signal: { entity, metric } }: IncidentExhaustion): boolean {
  // The recorded forecast is renewed too rarely for the last minutes.
  const { exhaustion, limit } = leadingTrack(tracksOf(resources, entity, metric ?? ''))?.forecast ?? {};
  if (!exhaustion || !limit || exhaustion.stage === 'full' || exhaustion.pattern === 'expiry') return false;
  return exhaustion.used < nearLimitRatio * limit.value && (limit.crossMsP50 ?? 0) > actMs;
}

/** A denial must end this long before the failure, for the plan to run in between. */
const actMs = minuteMs;
/** The same for a plan that an approver must see first. */
const answerMs = 3 * minuteMs;
/** The least warning that is of use to on-call. */
const warningMs = 10 * minuteMs;

/** The early end of the band moves later as time passes, so it counts only once a page could not wait any longer. */
const deadlineOf = ({ soonestAtMs, expectedAtMs }: IncidentExhaustion, nowMs: number): number =>
  soonestAtMs - nowMs > warningMs ? expectedAtMs : soonestAtMs;

/** Why the agent will not prevent these failures unattended; empty if it will, or is doing so. */
function obstaclesToPrevention(
  knowledge: Knowledge,
  incident: Incident,
  [first, ...later]: readonly IncidentExhaustion[],
  nowMs: number,
): readonly RemediationBlock[] {
  if (first === undefined) return [];
  const deadlineMs = deadlineOf(first, nowMs);
  const endsInTime = ({ code, asks, endsAtMs }: RemediationBlock) =>
    code === 'GUARD_NOT_DUE' || (!asks && endsAtMs !== null && Math.max(nowMs, endsAtMs) + actMs < deadlineMs);
  const current = remediationBlocksOfIncident(knowledge, incident, nowMs);
  const blocks = current.filter((block) => !endsInTime(block));
  // No request is open until a denial has ended, so a page before that would find nothing to approve.
  const deniedUntilMs = Math.max(0, ...current.map(({ endsAtMs }) => endsAtMs ?? 0));
  const asksLater = deniedUntilMs > nowMs && deniedUntilMs + answerMs < deadlineMs;
  if (asksLater && blocks.length > 0 && blocks.every(({ isUnanswerable }) => isUnanswerable)) return [];
  const decision = lastDecision(knowledge, incident);
  if (blocks.length > 0 || !decision?.plan.waits || decision.outcome !== null) return blocks;
  const all = [first, ...later];
  return leavesOut(decision, all, nowMs) ? [noPlanRemediationBlock] : exceedsBudget(knowledge, decision, all, nowMs);
}

/** A waiting plan stands for the replicas that follow it, but not for another resource or one that fails well before. */
function leavesOut({ plan: { prevents } }: Decision, all: readonly IncidentExhaustion[], nowMs: number): boolean {
  const own = all.find(
    ({ signal }) => prevents && signal.metric === prevents.metric && isSameEntity(signal.entity, prevents.entity),
  );
  if (own === undefined) return true;
  const isAlike = ({ exhaustion }: IncidentExhaustion) =>
    exhaustion.pattern === own.exhaustion.pattern &&
    (exhaustion.pattern === 'leak' || exhaustion.resource === own.exhaustion.resource);
  return all.some((other) => !isAlike(other) || 2 * (other.expectedAtMs - nowMs) + actMs < own.expectedAtMs - nowMs);
}

/** Each replica gets a plan of its own, so the guard would name the change budget only when it is too late to page. */
function exceedsBudget(
  knowledge: Knowledge,
  { verdict }: Decision,
  all: readonly IncidentExhaustion[],
  nowMs: number,
): RemediationBlock[] {
  const check = verdict?.checks.find(({ name }) => name === 'limits.changeBudget.perCluster');
  if (check?.why.code !== 'budget-left' && check?.why.code !== 'budget-spent') return [];
  const { count, windowMs } = check.why.values;
  const spent = actionHistory(knowledge, nowMs).filter(
    ({ planKind, purpose, name, wasStopped }) =>
      planKind === 'remediation' && purpose === 'apply' && !isPagingAction(name) && !wasStopped,
  );
  const targets = [...Map.groupBy(all, ({ signal }) => signal.entity.id).values()].flatMap(
    ([soonest]) => soonest ?? [],
  );
  for (const [before, target] of targets.entries()) {
    // With more than a window left, the earlier changes may still be spread out.
    if (target.soonestAtMs - nowMs > windowMs) break;
    const used = spent.filter(({ atMs }) => atMs > deadlineOf(target, nowMs) - actMs - windowMs).length;
    if (used + before < count) continue;
    const found = statement('budget-spent', { used, planned: targets.length, count, windowMs });
    return [{ rule: check.name, code: 'GUARD_CHANGE_BUDGET', found, asks: false, endsAtMs: null }];
  }
  return [];
}

/** What another plan, a replica that is starting or a late scrape brings about for a moment. */
const passing: readonly ReasonCode[] = [
  'PLAN_NONE',
  'GUARD_IN_FLIGHT',
  'GUARD_TARGETS_AT_ONCE',
  'GUARD_FAILURE_DOMAIN',
  'GUARD_CAPACITY',
  'GUARD_DATA_STALE',
];
const patienceMs = { lasting: 10_000, least: 45_000, most: 10 * minuteMs };

/** How long obstacles must last before they page. */
function patienceFor(blocks: readonly RemediationBlock[], { wasOnCourse }: ExhaustionWatch, leftMs: number): number {
  if (!wasOnCourse || blocks.some(({ code, asks }) => asks || !passing.includes(code))) return patienceMs.lasting;
  return Math.max(patienceMs.least, Math.min(patienceMs.most, leftMs / 4));
}

/** Whether only predictions make an incident severe, as those of three replicas do. Nothing has failed yet. */
export function isSevereByPredictionsAlone({ signals }: Knowledge, incident: Incident): boolean {
  const raised = incident.signalIds.flatMap((id) => signals.get(id) ?? []);
  const others = raised.filter((signal) => exhaustionOfSignal(signal) === undefined);
  return others.length < raised.length && !isHighSeverity({ severity: incidentSeverityOf(others) });
}

/** The escalation policy runs once for a prediction, and once more when it has come true. */
function hasPagedAbout(knowledge: Knowledge, { id }: Incident, urgent: readonly IncidentExhaustion[]): boolean {
  const handedBack = acknowledgementsOf(knowledge, id).findLast(({ handsBack }) => handsBack);
  const full = urgent.find(({ exhaustion }) => exhaustion.stage === 'full');
  const sinceMs = Math.max(handedBack?.atMs ?? 0, full?.signal.atMs ?? 0);
  return raisedPages(knowledge, id).some((page) => isHighSeverity(page) && page.atMs >= sinceMs);
}

const resourcesShownMax = 3;

/** What runs out, when and why. Empty for an incident without a prediction. */
export function describeExhaustions(all: readonly IncidentExhaustion[], nowMs: number): Statement[] {
  const [first] = all;
  if (first === undefined) return [];
  const from = (atMs: number) => Math.max(0, atMs - nowMs);
  const lines = all.slice(0, resourcesShownMax).map(({ exhaustion, expectedAtMs, soonestAtMs, latestAtMs }) => {
    const { stage, pattern, doubt } = exhaustion;
    if (stage === 'full' || pattern === 'expiry' || doubt === 'no-limit') return exhaustion.title;
    const when = { inMs: from(expectedAtMs), soonestMs: from(soonestAtMs), latestMs: from(latestAtMs) };
    return statement('each', { all: [exhaustion.title, statement('runs-out-in', when)] });
  });
  return [...lines, statement('known-reason', { why: statement('each', { all: first.exhaustion.reasons }) })];
}
