import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { isChosenByModel } from '../../../model/plans/chooser.ts';
import { isReadingPlan } from '../../../model/plans/written-steps.ts';
import { isDoubt } from '../../../model/signal.ts';
import { statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import { harmPagesAfterMs } from '../../analyze/incidents/timing.ts';
import { applicationOfIncident } from '../../analyze/services/incident-application.ts';
import { settlesMs } from '../../analyze/services/repair-aftermath.ts';
import { exhaustionsOfIncident, isUrgentStage } from '../../knowledge/exhaustions.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { adviceDueAtMs } from '../../knowledge/model-advice.ts';
import { type StormIncident, stormOf } from '../../knowledge/storms.ts';
import { likelyChangesOf } from '../../knowledge/undo-queries.ts';
import type { StepLog } from '../../step-log.ts';
import { faultOf, moveScopeOf } from '../moves/fault.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { hasOffer, incidentPlanningOf } from '../planner-state.ts';
import { whyClosedToProposals } from '../proposals/admit.ts';
import { investigationContext, type ProposalContext } from '../proposals/context.ts';
import { type DraftRequester, startDraft } from '../proposals/draft.ts';
import { draftInTheWayOf } from '../proposals/draft-schedule.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from '../proposals/refusal.ts';
import { openModelProposalOf } from '../proposals/state.ts';
import { situationOf } from '../situation.ts';
import { evidenceKindOf } from '../sources/evidence.ts';
import { offersOfRules } from '../sources/source-table.ts';
import { isAnomaly, isWorthAsking, raisedSignalsOf } from './anomalies.ts';
import { briefForm } from './brief-form.ts';
import { type BriefedFact, briefedFactsOf, harmWithoutTools, isPredicted } from './news.ts';
import { planTimeoutMsOf } from './options.ts';

/** A fault shows its symptoms one after another, and the first inspections take this long. */
const settleMs = 20 * secondMs;
/** Most replies come within this time. */
const usualReplyMs = 25 * secondMs;
/** After an attempt, its result is all that the model lacks. */
const settleAfterResultMs = 2 * secondMs;
/** New symptoms alone do not repeat a request sooner than this. */
const symptomPauseMs = { withoutOffer: 30 * secondMs, withOffer: 3 * minuteMs };
const requestsPerHourMax = 8;
const requestsPerStormMax = 3;
/** A SEV4 alert is mostly a passing anomaly, and an investigation with tools costs far more than a brief. */
const minorAlertAgeMsMin = 2 * minuteMs;

/**
 * The one trigger, which decides when the model is asked although nobody has asked for it. With `llm.plans`, it is asked
 * when an application has an incident, and its brief holds a new change, symptom or result. Of several incidents of one
 * application, one is asked about for all. Whatever is unusual has an incident, if only a SEV4, and so comes here too.
 */
export function askModelToPlan(agent: AgentStateForPlanner, log: StepLog, nowMs: number): void {
  if (!agent.options.advice?.plans) return;
  const groups = Map.groupBy(openIncidents(agent.knowledge), (incident) => {
    const group = groupOf(agent, incident, nowMs);
    return group && (incident.stormId ?? group);
  });
  for (const [group, incidents] of groups) {
    const storm = group === null ? undefined : stormOf(agent.knowledge, incidents[0]!.id);
    if (storm !== undefined) {
      askAboutStorm(agent, log, storm, incidents, nowMs);
      continue;
    }
    const leader = group === null ? undefined : leaderOf(agent, incidents);
    for (const incident of incidents.filter((one) => one !== leader))
      Object.assign(incidentPlanningOf(agent.planner, incident.id).turns, { current: null, ledBy: leader?.id ?? null });
    if (leader !== undefined) advanceTurn(agent, log, leader, briefedFactsOf(agent, incidents), nowMs);
  }
}

/**
 * The model is asked about one fault of a storm, and at most three times. The rules plan for the others, once they have waited
 * for the first reply.
 */
function askAboutStorm(
  agent: AgentStateForPlanner,
  log: StepLog,
  { storm }: StormIncident,
  faults: readonly Incident[],
  nowMs: number,
): void {
  const turnsOf = (id: IncidentId) => incidentPlanningOf(agent.planner, id).turns;
  const repliesTo = (id: IncidentId) => agent.knowledge.drafts.get(id)?.length ?? 0;
  const asked = sum(
    storm.faultIds.map((id) => Math.max(repliesTo(id), agent.planner.byIncident.get(id)?.turns.sentAtMs.length ?? 0)),
  );
  const hasReply = storm.faultIds.some(repliesTo);
  const leader =
    faults.find(({ id }) => turnsOf(id).current?.isSent) ?? faults.find(({ id }) => id === storm.leadId) ?? faults[0]!;
  for (const { id } of faults.filter((one) => one !== leader))
    Object.assign(turnsOf(id), { current: null, ledBy: hasReply ? null : leader.id });
  const turns = turnsOf(leader.id);
  // While the repair goes on, a fault that has only come to the front says nothing new.
  const isRepeat = hasReply && repliesTo(leader.id) === 0 && hasRunningPlan(agent, storm.faultIds);
  if (turns.current?.isSent || (asked < requestsPerStormMax && !isRepeat))
    advanceTurn(agent, log, leader, briefedFactsOf(agent, [leader]), nowMs, asked < requestsPerStormMax);
  else Object.assign(turns, { current: null, ledBy: null });
}

const hasRunningPlan = ({ executions }: AgentStateForPlanner, ids: readonly IncidentId[]): boolean =>
  executions.plans().some(({ incidentId }) => ids.includes(incidentId));

/** Whether a request is under way, or the check of its steps. Steps that only have to wait hold nothing up. */
function isAnswering({ proposals }: AgentStateForPlanner, { id }: Incident): boolean {
  const pending = proposals.drafting.get(id);
  return pending !== undefined && pending.checking?.waitsSinceMs === undefined;
}

/**
 * Asks the model at once, for `plan draft`. Returns a refusal, or null if the request was sent. The caller is then
 * answered with the offer that results.
 */
export function askModelNow(
  agent: AgentStateForPlanner,
  log: StepLog,
  context: ProposalContext,
  requester: DraftRequester,
): ProposalRefusal | null {
  const { incident, nowMs } = context;
  const { advice: options } = agent.options;
  const hint = statement('see-moves', { incident: incident.id });
  if (options === null) return proposalRefusal('DRAFT_NO_MODEL', statement('draft-no-model'), hint);
  if (options.draft === 'off') return proposalRefusal('DRAFT_OFF', statement('draft-off'), hint);
  if (!options.plans && !options.investigate) {
    const how = templated(
      phrase('read in docs/guides/language-model.md what a brief contains, and then set llm.plans: true'),
    );
    return proposalRefusal('DRAFT_OFF', templated(phrase('the model may not plan, because llm.plans is not set')), how);
  }
  if (incident.trust === 'pushed') return proposalRefusal('DRAFT_UNTRUSTED', statement('only-pushed'), hint);
  const busyWith = draftInTheWayOf(agent, incident);
  if (busyWith !== null) {
    const why = statement('draft-in-progress', { incident: busyWith });
    return proposalRefusal('DRAFT_IN_PROGRESS', why, statement('try-again-shortly'));
  }
  const form = briefForm(agent, context, 'requested');
  if (form === null)
    return proposalRefusal('DRAFT_NO_MOVES', statement('draft-no-moves', { incident: incident.id }), hint);
  if (options.plans) {
    // This request is the model's turn, so the trigger does not send the same brief again.
    const { turns } = incidentPlanningOf(agent.planner, incident.id);
    turns.current = { sendAtMs: nowMs, endsAtMs: nowMs + planTimeoutMsOf(options), holdsRules: true, isSent: true };
    turns.sentAtMs = [...turns.sentAtMs, nowMs];
    for (const { key } of [...briefedFactsOf(agent, [incident]), harmWithoutTools]) turns.briefed.add(key);
  }
  startDraft(agent, log, { incidentId: incident.id, form, requester }, nowMs);
  return null;
}

/** Faults are grouped by application, and so are minor anomalies. Any other incident stands alone. Null if the model is not needed for it. */
function groupOf(agent: AgentStateForPlanner, incident: Incident, nowMs: number): string | null {
  if (incident.pendingRecovery || whyClosedToProposals(agent, incident.id, nowMs) !== null) return null;
  if (faultOf(agent, incident, nowMs) !== null) return `application ${applicationOfIncident(agent.monitor, incident)}`;
  const scope = moveScopeOf(agent, incident, nowMs);
  const wasRepaired = incident.decisionIds
    .flatMap((id) => agent.knowledge.decisions.get(id) ?? [])
    .some(({ plan, outcome }) => outcome?.result === 'succeeded' && !isPageOnlyPlan(plan) && !isReadingPlan(plan));
  if (wasRepaired) return null;
  if (scope === null) return isUnexplainedAlert(agent, incident, nowMs) ? incident.id : null;
  // A doubt beside counted harm is no anomaly, and needs the model all the more.
  const hasDoubt = raisedSignalsOf(agent.knowledge, incident).some(isDoubt);
  if (incident.severity === 4 && (hasDoubt || isAboutAnomaly(agent, incident)))
    return `anomaly ${applicationOfIncident(agent.monitor, incident)}`;
  // Any other SEV4 needs the model only if the rules would offer an undo.
  const isBlamed = likelyChangesOf(agent.knowledge, incident.id).length > 0;
  return incident.severity < 4 || isPredicted(scope.signals) || isBlamed ? incident.id : null;
}

function isAboutAnomaly({ analysis: { context }, knowledge }: AgentStateForPlanner, incident: Incident): boolean {
  return context !== null && isAnomaly(context, incident, raisedSignalsOf(knowledge, incident));
}

/** Whether the model is spared a question, because it is about an anomaly that has shown no harm and is not worth its cost. */
function isSpared(agent: AgentStateForPlanner, incident: Incident): boolean {
  const { knowledge, analysis } = agent;
  const isHarm = analysis.incidents.cases.get(incident.id)?.harmSinceMs != null;
  if (isHarm || analysis.context === null || !isAboutAnomaly(agent, incident)) return false;
  return !isWorthAsking(analysis.context, knowledge, incident, raisedSignalsOf(knowledge, incident));
}

/** Whether an incident rests on an owner's alert, and no engine reports anything from which a brief could be written. */
function isUnexplainedAlert(agent: AgentStateForPlanner, incident: Incident, nowMs: number): boolean {
  if (incident.trust === 'pushed') return false;
  if (incident.severity === 4 && nowMs - incident.openedAtMs < minorAlertAgeMsMin) return false;
  const context = investigationContext(agent, incident.id, nowMs);
  return !isProposalRefusal(context) && context.explainsOnly === true;
}

/** The incident that has the offer keeps the lead, so that the application never has two. */
function leaderOf(agent: AgentStateForPlanner, incidents: readonly Incident[]): Incident | undefined {
  const keyOf = (incident: Incident) => {
    const { turns } = incidentPlanningOf(agent.planner, incident.id);
    const isUnasked = turns.current === null && turns.sentAtMs.length === 0;
    const isOffering = hasOffer(agent, incident) || openModelProposalOf(agent, incident.id) !== undefined;
    return [Number(!isOffering), Number(isUnasked), incident.severity, incident.openedAtMs];
  };
  const compare = (a: number[], b: number[]) => a.reduce((order, part, index) => order || part - (b[index] ?? 0), 0);
  return incidents.toSorted((a, b) => compare(keyOf(a), keyOf(b)))[0];
}

function advanceTurn(
  agent: AgentStateForPlanner,
  log: StepLog,
  incident: Incident,
  facts: readonly BriefedFact[],
  nowMs: number,
  mayAsk = true,
): void {
  const { turns } = incidentPlanningOf(agent.planner, incident.id);
  const isBusy = isAnswering(agent, incident);
  turns.ledBy = null;
  turns.sentAtMs = turns.sentAtMs.filter((atMs) => Math.abs(nowMs - atMs) < hourMs);
  const hasReplied = turns.current?.isSent && !isBusy;
  if (turns.current !== null && (hasReplied || nowMs >= turns.current.endsAtMs)) turns.current = null;
  if (turns.current?.isSent || isBusy || !mayAsk) return;
  const news = newsAmong(agent, incident, facts, nowMs);
  if (news === null || (news !== 'result' && isSpared(agent, incident))) {
    turns.current = null;
    return;
  }
  const last = agent.knowledge.drafts.get(incident.id)?.at(-1);
  const sendAtMs = nowMs + (news === 'result' || news === 'due' ? settleAfterResultMs : settleMs);
  const endsAtMs = sendAtMs + planTimeoutMsOf(agent.options.advice);
  const hasFailed = last !== undefined && last.result !== 'used' && last.result !== 'ignored';
  turns.current ??= { sendAtMs, endsAtMs, holdsRules: !hasFailed, isSent: false };
  const isSettling =
    nowMs < turns.current.sendAtMs && (turns.sentAtMs.length > 0 || !isPageNear(agent, incident, nowMs));
  if (isSettling || draftInTheWayOf(agent, incident) !== null) return;
  const context = investigationContext(agent, incident.id, nowMs);
  const occasion = isAboutAnomaly(agent, incident) ? 'anomaly' : 'fault';
  const form = isProposalRefusal(context) ? null : briefForm(agent, context, occasion);
  if (form === null) return;
  turns.current.isSent = true;
  turns.sentAtMs = [...turns.sentAtMs, nowMs];
  for (const { key } of facts) turns.briefed.add(key);
  if (form.request.question?.tools) turns.briefed.add(harmWithoutTools.key);
  startDraft(agent, log, { incidentId: incident.id, form, requester: null }, nowMs);
}

/** A page does not wait for the model, so the first request must go out in time for that page to name the cause. */
function isPageNear({ analysis, knowledge }: AgentStateForPlanner, incident: Incident, nowMs: number): boolean {
  const harmSinceMs = analysis.incidents.cases.get(incident.id)?.harmSinceMs ?? Infinity;
  return (
    nowMs >= harmSinceMs + harmPagesAfterMs - usualReplyMs ||
    exhaustionsOfIncident(knowledge, incident).some(({ exhaustion }) => isUrgentStage(exhaustion.stage))
  );
}

/** Why the model should read a new brief now; null if it should not. `due` means that only time has passed. */
function newsAmong(
  agent: AgentStateForPlanner,
  incident: Incident,
  facts: readonly BriefedFact[],
  nowMs: number,
): BriefedFact['kind'] | 'due' | null {
  const { knowledge, executions, planner } = agent;
  const { turns, current } = incidentPlanningOf(planner, incident.id);
  const proposed = openModelProposalOf(agent, incident.id);
  // After a restart, a second answer would only replace the text that an approver may be reading.
  if (proposed && turns.briefed.size === 0) for (const { key } of facts) turns.briefed.add(key);
  if (turns.sentAtMs.length >= requestsPerHourMax) return null;
  const isNew = (wanted: BriefedFact['kind']) =>
    facts.some(({ kind, key }) => kind === wanted && !turns.briefed.has(key));
  const cause = (['change', 'finding'] as const).find(isNew) ?? null;
  // A running action causes symptoms of its own, so only a new cause interrupts it, and only once it is being judged.
  const running = [current, proposed?.id].find((id) => id && executions.has(id));
  if (running) return executions.isVerifying(running) && turns.briefed.size > 0 ? cause : null;
  if (proposed?.approval?.state === 'approved') return null;
  const offered = hasOffer(agent, incident) ? knowledge.decisions.get(current ?? 'D-0') : undefined;
  if (offered ? evidenceKindOf(offered.plan) === 'precedent' : isPrecedentDue(agent, incident, nowMs)) return null;
  if (isNew('result')) return 'result';
  // Further symptoms of the fault are no reason to write its repair again.
  if (proposed || agent.proposals.drafting.has(incident.id)) return cause;
  if (turns.briefed.size === 0 && turns.sentAtMs.length === 0) return 'symptom';
  if (cause !== null) return cause;
  const sinceRequestMs = nowMs - (turns.sentAtMs.at(-1) ?? 0);
  const pauseMs = offered ? symptomPauseMs.withOffer : symptomPauseMs.withoutOffer;
  if (isNew('symptom') && sinceRequestMs >= pauseMs) return 'symptom';
  const retryAtMs = knowledge.drafts.get(incident.id)?.at(-1)?.draft?.retryAtMs;
  // Time alone is no reason to ask the model again about its own offer.
  const isOnOffer = offered !== undefined && isChosenByModel(offered.plan);
  const dueAtMs = retryAtMs ?? (isOnOffer ? null : adviceDueAtMs(knowledge, incident.id));
  return dueAtMs !== null && nowMs >= dueAtMs ? 'due' : null;
}

/** Whether a repair that has worked before is about to be offered. It waits for a fault to settle, as any move does. */
function isPrecedentDue(agent: AgentStateForPlanner, incident: Incident, nowMs: number): boolean {
  // A new plan has no verdict, and so is no offer, until the next step.
  const isUnjudged = incident.decisionIds.every((id) => agent.knowledge.decisions.get(id)?.verdict === null);
  const isNew = isUnjudged && nowMs - incident.openedAtMs < settlesMs + settleMs;
  const situation = isNew && agent.knowledge.repairs.length > 0 ? situationOf(agent, incident, nowMs) : null;
  return situation !== null && offersOfRules(situation).some(({ draft }) => evidenceKindOf(draft) === 'precedent');
}
