import { measuredAfterMs } from '../../agent/analyze/services/repair-aftermath.ts';
import {
  countedRepairAtMs,
  isBlockedBeforeLoss,
  isDecisionBlocked,
  lastDecision,
  remediationBlocksOfIncident,
} from '../../agent/knowledge/blocks.ts';
import { manualRepairOf } from '../../agent/knowledge/briefing/changes.ts';
import { alreadyDone, nextStepOf, rollbackAdviceOf } from '../../agent/knowledge/briefing/next-step.ts';
import { offeredRepairOf } from '../../agent/knowledge/briefing/offers.ts';
import { applicationsOfIncident, withoutWorkOfOthers } from '../../agent/knowledge/briefing/work-impacts.ts';
import { attemptsFor } from '../../agent/knowledge/incident-attempts.ts';
import { externalSilenceOf, silencedUntilMs } from '../../agent/knowledge/incident-queries.ts';
import { titleCauseOf } from '../../agent/knowledge/incident-title.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { isRuledOutByModel, modelAnswerOf } from '../../agent/knowledge/model-answer.ts';
import {
  decisionsOfStorm,
  isStorm,
  openFaultsOfStorm,
  runsInWaves,
  type StormIncident,
  withStormId,
} from '../../agent/knowledge/storms.ts';
import { likelyChangesOf } from '../../agent/knowledge/undo-queries.ts';
import { manualRollbackOf } from '../../model/changes/deploys.ts';
import { entityKey, type IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import { t, term } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { hasTemplate } from '../../model/statement.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { rolloutOfApproval } from '../approvals.ts';
import { decisionState } from '../decision.ts';
import { otherOptionsOf } from '../options.ts';
import { rolloutApprovalSummary } from '../rollout-text.ts';
import { optionalWrittenField } from '../written-text.ts';
import { awaitsProof } from './awaits-proof.ts';
import { helpsText, restoredGroups, sparedMsOf, withoutOutdatedRehearsal } from './benefit.ts';
import { faultKey } from './causes.ts';
import { chartOf, roughDuration } from './chart.ts';
import { headlineRank } from './headline-rank.ts';
import {
  approveCommandLine,
  commandsFor,
  denialsOf,
  isAwaitingAnswer,
  isLatestPlan,
  isRefused,
  lacksApprover,
  repairToOfferAgain,
  showCommand,
  stepBlock,
  usableCommands,
} from './offers.ts';
import { sharedNamePrefix, withOwnNames } from './own-names.ts';
import type { SituationSources } from './sources.ts';
import { incidentTitle, planTitle } from './titles.ts';
import type { NextStep, SituationCause, SituationImpact, StepBlock } from './types.ts';

const statesInOrder: readonly NextStep['state'][] = ['approval', 'acting', 'verifying', 'waiting', 'blocked', 'manual'];

/** A recovery that is still unconfirmed after this time may never be. */
const recoveryMsMax = 10 * 60_000;

const isRunning = ({ actions, outcome }: Decision) => actions.size > 0 && outcome === null;
const actionsKey = ({ plan }: Decision) => plan.steps.map(({ action }) => `${action.name} ${action.target.id}`).join();

/** What is being done or could be done, ranked by how much it helps. */
export function nextSteps(
  sources: SituationSources,
  incidents: readonly Incident[],
  causes: readonly SituationCause[],
  headline?: SituationImpact,
): NextStep[] {
  const { knowledge, nowMs } = sources;
  const live = knowledge.decisions
    .values()
    .filter((one) => isAwaitingAnswer(one, nowMs) || (isRunning(one) && !isPageOnlyPlan(one.plan)))
    .filter(({ plan }) => !runsInWaves(knowledge, plan) || incidents.some(({ id }) => id === plan.incidentId))
    .toArray();
  const homes = new Map(causes.map((one) => [faultKey(one), one.incidentIds]));
  const isAtHome = ({ plan }: Decision) => homes.get(faultKey(plan.cause))?.includes(plan.incidentId) ?? false;
  const held = incidents.flatMap((one) => heldPlans(sources, one, isAtHome));
  // Of equal plans, keep the one under the incident of its cause.
  const distinct = new Map(held.toSorted((a, b) => +isAtHome(a) - +isAtHome(b)).map((one) => [actionsKey(one), one]));
  for (const one of live) if (!lacksApprover(sources, one)) distinct.delete(actionsKey(one));
  const ofStorms = incidents.flatMap((one) => (isStorm(one) && stepOfStorm(sources, one)) || []);
  const planned = new Set([
    ...[...live, ...held].flatMap(({ plan }) => withStormId(knowledge, plan.incidentId)),
    ...ofStorms.map(({ incidentId }) => incidentId),
  ]);
  // A plan that only one fault of a storm has is shown under the storm.
  const shownUnder = (id: IncidentId) =>
    withStormId(knowledge, id).find((one) => incidents.some((shown) => shown.id === one)) ?? id;
  const unplanned = new Set(
    causes.filter(({ incidentIds }) => !incidentIds.some((id) => planned.has(id))).map(({ incidentId }) => incidentId),
  );
  return [
    ...[...live, ...distinct.values()].map((one) => ({
      ...stepOfDecision(sources, one),
      incidentId: shownUnder(one.plan.incidentId),
    })),
    ...ofStorms,
    ...incidents.flatMap((one) => (unplanned.has(one.id) && manualStep(sources, one)) || []),
  ]
    .map((step) => ({ step, rank: rankOf(sources, step, headline) }))
    .sort((a, b) => a.rank.map((value, index) => value - b.rank[index]!).find((gap) => gap !== 0) ?? 0)
    .map(({ step }, index, all) => {
      const isFirst = step.needsYou && all.findIndex((other) => other.step.incidentId === step.incidentId) === index;
      return isFirst ? { ...step, ...otherOptionsOf(sources, step.incidentId) } : step;
    });
}

/** One step for all that runs in a storm, or for what blocks its repair. Its request is a step like any other. */
function stepOfStorm(sources: SituationSources, storm: StormIncident): NextStep | null {
  const { knowledge } = sources;
  const parts = decisionsOfStorm(knowledge, storm.id).filter(({ plan }) => runsInWaves(knowledge, plan));
  const running = parts.filter(isRunning);
  const offered = offeredRepairOf(knowledge, storm);
  const shown = running[0] ?? (offered?.approval?.state === 'requested' ? null : offered);
  if (!shown) return null;
  const step = { ...stepOfDecision(sources, shown), incidentId: storm.id, severity: storm.severity };
  if (running.length === 0) return step;
  const left = openFaultsOfStorm(knowledge, storm).length;
  return {
    ...step,
    title: withOwnNames(planTitle({ steps: running.flatMap(({ plan }) => plan.steps) }), sharedNamePrefix(sources)),
    helps: t`in waves; ${left} of ${storm.storm.faultIds.length} faults are still open`,
  };
}

/** Plans that have not started: the latest, earlier ones that are still denied while their cause lasts, and the last to offer again. */
function heldPlans(sources: SituationSources, incident: Incident, isAtHome: (one: Decision) => boolean): Decision[] {
  if (incident.pendingRecovery !== undefined) return [];
  if (isStorm(incident)) return [repairToOfferAgain(sources, incident.id) ?? []].flat();
  const all = incident.decisionIds.flatMap((id) => sources.knowledge.decisions.get(id) ?? []);
  const held = [...new Map(all.map((one) => [actionsKey(one), one])).values()].filter((one) => {
    if (one.outcome !== null || one.actions.size > 0 || isPageOnlyPlan(one.plan)) return false;
    if (isRuledOutByModel(sources.knowledge, one.plan)) return false;
    if (one.approval?.state === 'withdrawn' || one.approval?.state === 'superseded') return false;
    const isCurrent = isLatestPlan(sources, one) && incident.state !== 'open' && incident.state !== 'abstained';
    return isCurrent || (isAtHome(one) && denialsOf(sources, one).length > 0);
  });
  const again = repairToOfferAgain(sources, incident.id);
  return again === undefined || held.includes(again) ? held : [...held, again];
}

/** Lower comes first. Many plans cannot be rehearsed, so a lost service outranks what the twin expects. */
function rankOf(
  sources: SituationSources,
  { decisionId, severity, state, needsYou }: NextStep,
  headline?: SituationImpact,
): number[] {
  const decision = decisionId === null ? undefined : sources.knowledge.decisions.get(decisionId);
  const endsOutage = decision && restoredGroups(sources, decision.plan).some((one) => one.restoresQuorum);
  const order = statesInOrder.indexOf(state);
  const sparedMs = decision && !isRefused(decision) ? sparedMsOf(decision.plan) : 0;
  return [
    endsOutage ? order : statesInOrder.length,
    headlineRank(sources, decision, headline),
    +(severity > 1),
    -sparedMs,
    +!needsYou,
    severity,
    order,
  ];
}

export function stepOfDecision(sources: SituationSources, decision: Decision): NextStep {
  const { id, plan } = decision;
  const incident = sources.knowledge.incidents.get(plan.incidentId);
  const blocks = denialsOf(sources, decision);
  const progress = progressOf(decision, blocks, sources);
  const rollout = rolloutOfApproval(sources.knowledge, id);
  const prefix = sharedNamePrefix(sources);
  const isStuck = progress.state === 'blocked' && incident !== undefined;
  return {
    id,
    incidentId: plan.incidentId,
    decisionId: id,
    severity: incident?.severity ?? 4,
    ...progress,
    needsYou:
      (progress.state === 'approval' && !awaitsProof(decision.verdict, sources.nowMs - plan.atMs)) ||
      (isStuck &&
        needsPerson(sources, incident, sparedMsOf(plan) > 0 || blocks.some(({ ruleToAdd }) => ruleToAdd !== null))),
    title: rollout ? rolloutApprovalSummary(rollout) : withOwnNames(planTitle(plan), prefix),
    helps: plan.move
      ? renderStatement(inOwnNames(plan.move.why, prefix))
      : withOwnNames(helpsText(sources, withoutOutdatedRehearsal(sources, decision)), prefix),
    ...optionalWrittenField(sources, decision),
    blocks,
    commands: [...usableCommands(sources, commandsFor(sources, decision, blocks)), showCommand(`homeostat why ${id}`)],
  };
}

function needsPerson({ knowledge, nowMs }: SituationSources, incident: Incident, hasRemedy = false): boolean {
  const { id, severity, waitsFor } = incident;
  if (waitsFor != null || silencedUntilMs(knowledge, id) > nowMs || externalSilenceOf(knowledge, id, nowMs))
    return false;
  return severity <= 3 || hasRemedy || isBlockedBeforeLoss(knowledge, incident);
}

type Progress = Pick<NextStep, 'state' | 'stateText' | 'untilMs'>;

function progressOf(decision: Decision, blocks: readonly StepBlock[], sources: SituationSources): Progress {
  const { nowMs } = sources;
  const { approval, plan, actions, verdict } = decision;
  if (isAwaitingAnswer(decision, nowMs)) {
    const untilMs = approval!.expiresAtMs;
    if (lacksApprover(sources, decision))
      return {
        state: 'blocked',
        stateText: t`needs another approver, or approval.ownRequest: true in the policy`,
        untilMs: null,
      };
    if (awaitsProof(verdict, nowMs - plan.atMs))
      return { state: 'approval', stateText: t`runs alone once it is proven`, untilMs };
    const left = roughDuration(untilMs - nowMs);
    const stateText =
      sources.mayUse?.(approveCommandLine(plan)) === false
        ? t`needs approval by someone else, from ${approval?.need.from.join(', ')}; ${left} left`
        : t`needs approval, ${left} left`;
    return { state: 'approval', stateText, untilMs };
  }
  if (decisionState(decision) === 'verifying') {
    const untilMs =
      [...actions.values()].at(-1)!.atMs + Math.max(plan.verification.withinMs, plan.verification.afterMs);
    return untilMs > nowMs
      ? { state: 'verifying', stateText: t`verifying, up to ${roughDuration(untilMs - nowMs)} more`, untilMs }
      : { state: 'verifying', stateText: term('verifying'), untilMs: null };
  }
  if (actions.size > 0) return { state: 'acting', stateText: t`in progress`, untilMs: null };
  const ends = blocks.flatMap(({ endsAtMs }) => endsAtMs ?? []);
  const untilMs = ends.length > 0 && ends.length === blocks.length ? Math.max(...ends) : null;
  if (approval?.state === 'expired') return { state: 'blocked', stateText: t`blocked: nobody answered`, untilMs };
  if (verdict?.mode === 'observe')
    return { state: 'blocked', stateText: t`not run, as the agent only observes`, untilMs: null };
  if (isRefused(decision)) return { state: 'blocked', stateText: t`blocked: rejected`, untilMs: null };
  if (!isDecisionBlocked(withoutWaitForTurn(decision)))
    return { state: 'waiting', stateText: t`waiting to start`, untilMs };
  const stateText = blocks[0]?.code === 'GUARD_NO_RULE' ? t`blocked: no rule allows it` : t`blocked by the policy`;
  return { state: 'blocked', stateText, untilMs };
}

/** A plan with one step exceeds the limit on targets only until another plan ends. */
function withoutWaitForTurn(decision: Decision): Decision {
  const { plan, verdict } = decision;
  if (verdict === null || plan.steps.length > 1) return decision;
  const checks = verdict.checks.filter(({ name }) => name !== 'limits.targetsAtOnce');
  return { ...decision, verdict: { ...verdict, checks } };
}

/** What a person can do where the agent has no plan: the finding's own fix, or a look at the evidence. */
function manualStep(sources: SituationSources, incident: Incident): NextStep | null {
  const { knowledge, nowMs } = sources;
  const { id, severity, pendingRecovery, waitsFor } = incident;
  const blocks = remediationBlocksOfIncident(knowledge, incident, nowMs).filter(({ asks }) => !asks);
  if (waitsFor != null) return null;
  const title = incidentTitle(knowledge, incident);
  const show = showCommand(`homeostat incident show ${id}`);
  const base = { id, incidentId: id, decisionId: null, severity, untilMs: null, helps: '', commands: [show] };
  const started = startByOthersText(sources, incident);
  const recovery =
    recoveryAfterRepair(sources, incident) ?? (started ? { title: started, stateText: term('verifying') } : null);
  if (recovery !== null) return { ...base, ...recovery, state: 'verifying', needsYou: false, blocks: [] };
  const isRepaired = blocks.length === 0 && countedRepairAtMs(knowledge, incident) !== null;
  if (pendingRecovery !== undefined || isRepaired) {
    const texts = { title: t`Confirm the recovery: ${title}`, stateText: term('verifying') };
    const needsYou = nowMs - incident.atMs > recoveryMsMax && needsPerson(sources, incident);
    return { ...base, ...texts, state: 'verifying', needsYou, blocks: blocks.map((block) => stepBlock(block, id)) };
  }
  const rollback = rollbackAdviceOf(knowledge, incident).length > 0 && manualRollbackOf(likelyChangesOf(knowledge, id));
  if (rollback) {
    const texts = { title: t`Roll back the whole deploy`, stateText: t`the agent cannot write all of it` };
    const commands = [{ kind: 'shell', label: t`Command`, cli: rollback.command } as const, show];
    return { ...base, ...texts, state: 'manual', needsYou: needsPerson(sources, incident, true), blocks: [], commands };
  }
  const choice = modelAnswerOf(knowledge, id)?.advice?.choices[0];
  if (blocks.length === 0 && (choice === undefined || choice.target !== null)) {
    const texts = { title: t`Watch: ${title}`, stateText: t`the agent is looking for the next step` };
    return { ...base, ...texts, state: 'waiting', needsYou: false, blocks: [] };
  }
  // Playbooks skip what is on hold, so no plan exists that the guard could deny.
  const { entity } = titleCauseOf(knowledge, incident) ?? incident;
  if ((knowledge.holds.get(entityKey(entity))?.untilMs ?? 0) > nowMs) {
    const cli = `homeostat resume ${shellQuote(entityKey(entity))}`;
    const commands = [...usableCommands(sources, [{ kind: 'shell', label: t`Command`, cli }]), show];
    const texts = {
      title: t`Investigate: ${title}`,
      stateText: t`the agent leaves ${entity.id} alone while it is on hold`,
    };
    return { ...base, ...texts, state: 'manual', needsYou: needsPerson(sources, incident), blocks: [], commands };
  }
  const tried = blocks[0]?.code === 'PLAN_NOT_SUCCEEDED' ? lastDecision(knowledge, incident) : null;
  const { text, cli, isFix } = adviceFor(sources, incident);
  const commands = cli === undefined ? [] : [{ kind: 'shell', label: t`Command`, cli } as const];
  return {
    ...base,
    state: 'manual',
    needsYou: needsPerson(sources, incident),
    title: text ?? t`Investigate: ${title}`,
    helps: isFix ? t`for: ${title}` : '',
    stateText: tried ? t`${tried.id} did not help: ${planTitle(tried.plan)}` : t`the agent has no plan`,
    blocks: blocks
      .filter(({ code }) => code !== 'PLAN_NONE' && code !== 'PLAN_NOT_SUCCEEDED')
      .map((block) => stepBlock(block, id)),
    commands: [...(isFix ? commands : usableCommands(sources, commands)), show],
  };
}

/** The page's next step as a title and a command. A finding's own fix says more than where to look. */
function adviceFor(sources: SituationSources, incident: Incident) {
  const { knowledge, inventory, status } = sources;
  const work = applicationsOfIncident(status?.applications ?? [], inventory, incident);
  const applications = withoutWorkOfOthers(work, incident, knowledge.incidents.values());
  const lines = nextStepOf(sources, {
    incident,
    decision: null,
    cause: titleCauseOf(knowledge, incident),
    applications,
  });
  const steps = lines.filter((line) => line.code !== 'condition-runbook' && !hasTemplate(line, alreadyDone));
  const index = Math.max(
    0,
    steps.findIndex(({ code }) => code === 'condition-fix'),
  );
  const [step, command] = steps.slice(index);
  const text = step?.code === 'condition-fix' ? step.values.why : step;
  return {
    text: text === undefined ? undefined : withOwnNames(renderStatement(text), sharedNamePrefix(sources)),
    cli: command?.code === 'command' || command?.code === 'fix-command' ? String(command.values.command) : undefined,
    isFix: step?.code === 'condition-fix',
  };
}

/** Engines do not report who started a stopped instance, so that is not among a person's changes. */
export function startByOthersText(sources: SituationSources, incident: Incident): string | null {
  const { knowledge, inventory, nowMs } = sources;
  const cause = titleCauseOf(knowledge, incident);
  if (cause?.kind !== 'instance-crash' || attemptsFor(knowledge, incident).length > 0) return null;
  const instance = inventory?.instances.find(({ id }) => id === cause.entity.id);
  const startedAtMs = instance && isInstanceReady(instance) ? (instance.startedAtMs ?? 0) : 0;
  const { openedAtMs, resolvedAtMs } = incident;
  const counts = resolvedAtMs === null ? nowMs - startedAtMs <= measuredAfterMs : startedAtMs <= resolvedAtMs;
  return counts && startedAtMs > openedAtMs
    ? t`Already done: ${withOwnNames(cause.entity.id, sharedNamePrefix(sources))} was started again`
    : null;
}

/** Null unless a person's repair is recent, and either took a change back or is followed by signs of recovery. */
function recoveryAfterRepair(
  sources: SituationSources,
  incident: Incident,
): Pick<NextStep, 'title' | 'stateText'> | null {
  const repair = manualRepairOf(sources.knowledge, incident);
  if (repair === null || sources.nowMs - repair.atMs > recoveryMsMax) return null;
  const queues = (sources.inventory?.queues ?? [])
    .map(({ id }) => ({ kind: 'queue', id }) as const)
    .filter((queue) => incident.signalIds.some((id) => id.split(':').includes(entityKey(queue))));
  const isDraining =
    queues.length > 0 &&
    queues.every((entity) => {
      const points = chartOf(sources, { entity, metric: 'queue.depth', limit: null })?.measured ?? [];
      const [first = 0, second = 0, third = Infinity] = points
        .filter(([atMs]) => atMs >= repair.atMs)
        .slice(-3)
        .map(([, depth]) => depth);
      return first >= second && second >= third && first > third;
    });
  if (!repair.isRollback && !isDraining && incident.pendingRecovery === undefined) return null;
  const stateText = isDraining
    ? t`the backlog is draining`
    : incident.pendingRecovery
      ? term('verifying')
      : t`not recovered yet`;
  const title = repair.isRollback
    ? t`Watch the recovery after an operator's rollback`
    : t`Watch the recovery after an operator's change`;
  return { title, stateText };
}
