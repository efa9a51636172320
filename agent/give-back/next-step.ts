import { settingsOf, withReplicas } from '../../model/actions.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { describeFieldSource } from '../../model/changes/describe-field-source.ts';
import type { ChangeEnding, OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import { formatOperatorId } from '../../model/messages/en/format.ts';
import { phrase } from '../../model/messages/language.ts';
import { isCapacityPlan, isPatchPlan, type Plan } from '../../model/plan.ts';
import { chooserOf } from '../../model/plans/chooser.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { minuteMs, weekMs } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';
import { workloadStateKey } from '../capacity/workload-state.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import { outstandingChanges } from '../knowledge/outstanding.ts';
import { hostsBeingPatched } from '../knowledge/rollouts.ts';
import { pullRequestOf } from '../monitor/inventory-index.ts';
import { askTwin, isAbandoned, twinAnswerTo } from '../plan/rehearsal/twin-requests.ts';
import { surroundingsOf } from '../plan/review-pace.ts';
import { capacitySettingsFor } from '../policy/capacity-schema.ts';
import type { StepLog } from '../step-log.ts';
import { cordonsKeepingReplicas, dueAtMs, isNodeLost, waitWhileShortMs, whyStillNeeded } from './cause-passed.ts';
import { giveBackPlan } from './give-back-plan.ts';
import { runningPlanOn } from './reconcile.ts';
import { carriesLoad, replicaSteps, unreadyAmongKept } from './replica-steps.ts';
import type { ChangeWatch, GiveBackContext } from './state.ts';

/** How a change will end, and what it waits for. */
export interface ChangeOutlook {
  readonly endsBy: ChangeEnding;
  readonly why: Statement;
}

const rehearsalTimeoutMs = 30_000;

/** The plan that gives a change back now, or why there is none. Null if there is no news. */
export function nextGiveBackStep(
  context: GiveBackContext,
  log: StepLog,
  change: OutstandingChange,
  watch: ChangeWatch,
): Plan | ChangeOutlook | null {
  const { nowMs } = context;
  const elsewhere = endedElsewhere(context, change);
  if (elsewhere !== null) return elsewhere;
  const needed = whyStillNeeded(context, change);
  if (needed !== null || watch.quietSinceMs > nowMs) watch.quietSinceMs = nowMs;
  const running = runningPlanOn(context, change);
  if (running !== undefined) return outlookOfRunning(context, change, running);
  const asked = outlookOfApproval(context, change) ?? outlookOfOrder(context, change);
  if (asked !== null) return asked;
  if (change.class === 'cordon' && isNodeLost(context, change.spec.target.id))
    return {
      endsBy: 'operator',
      why: templated(phrase('{0} is still down; repair or remove it'), change.spec.target.id),
    };
  if (needed !== null) return outlookOfOthersCordon(context, change) ?? waiting(context, change, needed);
  const due = dueAtMs(context, change, watch.quietSinceMs);
  if (nowMs < due) return waiting(context, change, statement('give-back-due', { dueAtMs: due }));
  if (isRemediating(context) && waitWhileShortMs(context, change) === null) return null;
  if (nowMs < watch.retryAtMs && watch.retryAtMs - nowMs <= retryMsMax) return null;
  return rehearsedStep(context, log, change, watch);
}

/** Set if giving the change back is not this planner's job. */
export function endedElsewhere(
  { agent }: Pick<GiveBackContext, 'agent'>,
  change: OutstandingChange,
): ChangeOutlook | null {
  const { spec, planKind: kind } = change;
  const by = (endsBy: ChangeEnding, template: string) => ({ endsBy, why: templated(template, spec.target.id) });
  const sets = settingsOf(spec);
  if (sets.block !== undefined) return by('expiry', phrase('the block expires by itself'));
  if (change.class === 'containment') return by('operator', phrase('the agent never lifts a containment by itself'));
  if (change.class === 'manual' && change.source)
    return { endsBy: 'operator', why: describeFieldSource(change.source) };
  if (change.class === 'manual' || change.restore === null)
    return by('operator', phrase('deal with it by hand, then adopt it if it is still listed'));
  if (isPatchPlan({ kind }) || (change.class === 'cordon' && hostsBeingPatched(agent.knowledge).has(spec.target.id)))
    return by('patching', phrase('a patch rollout has taken {0} out of service; see `homeostat patch status`'));
  const { capacity } = agent.guard.policy;
  const isSized =
    capacity !== undefined &&
    (sets.replicas ?? sets.autoscaler ?? sets.parallelism) !== undefined &&
    agent.capacity.workloadPlanners.has(workloadStateKey(spec.target)) &&
    capacitySettingsFor(spec.target.id, capacity).acts;
  return isSized || isCapacityPlan({ kind }) ? by('capacity', phrase('capacity planning manages {0}')) : null;
}

/** The agent never lifts another's cordon, so replicas that wait for one do not end unattended. */
function outlookOfOthersCordon(context: GiveBackContext, change: OutstandingChange): ChangeOutlook | null {
  const nodeIds = cordonsKeepingReplicas(context, change);
  const isOwn = (one: OutstandingChange) => one.class === 'cordon' && nodeIds.includes(one.spec.target.id);
  if (nodeIds.length === 0 || outstandingChanges(context.agent.knowledge).some(isOwn)) return null;
  const template = phrase('drain or uncordon {0}, where most of {1} would be left');
  return { endsBy: 'operator', why: templated(template, nodeIds.slice(0, 3).join(', '), change.spec.target.id) };
}

function outlookOfRunning(context: GiveBackContext, change: OutstandingChange, plan: Plan): ChangeOutlook | null {
  const request = pullRequestOf(plan.decisionId, context.topology.inventory);
  if (request !== null)
    return { endsBy: 'operator', why: templated(phrase('waiting for {0} to be merged'), request.url) };
  const why = templated(phrase('{0} is still running'), plan.decisionId);
  if (plan.verification.afterwards === 'undo') return { endsBy: 'plan', why };
  return change.review === undefined ? waiting(context, change, why) : null;
}

/** Approvers are asked once. After a rejection, an expiry or a failure, only an operator's request asks again. */
function outlookOfApproval({ agent }: GiveBackContext, change: OutstandingChange): ChangeOutlook | null {
  const id = change.decisionIds.at(-1)!;
  if (agent.giveBack.asking.has(id))
    return { endsBy: 'approval', why: templated(phrase('see `homeostat why {0}`'), id) };
  const last = agent.knowledge.decisions.get(id);
  if (last?.plan.kind !== 'give-back' || change.requested?.after === id) return null;
  const wasAsked = last.approval !== null || last.outcome?.why.code === 'not-merged';
  if (!wasAsked || last.outcome?.result === 'succeeded') return null;
  return { endsBy: 'operator', why: templated(phrase('{0} asked to give it back, and was not carried out'), id) };
}

/** What a person asked for without any fault has no cause that could pass: a drained node may be under repair. */
function outlookOfOrder({ agent }: GiveBackContext, change: OutstandingChange): ChangeOutlook | null {
  if (change.cause.kind !== 'undiagnosed' || change.requested) return null;
  const plan = agent.knowledge.decisions.get(change.decisionIds.at(-1) ?? 'D-0')?.plan;
  const proposal = plan && chooserOf(plan) === 'person' ? plan.proposal : undefined;
  if (!proposal?.by || proposal.clears.length > 0) return null;
  const template = phrase('{0} asked for it, so it stays until someone adopts it or gives it back');
  return { endsBy: 'operator', why: templated(template, formatOperatorId(proposal.by.id)) };
}

/** Remediation comes first: nothing is given back while a plan acts, or a fault is too new to have its plan. */
function isRemediating({ agent: { executions, knowledge }, nowMs }: GiveBackContext): boolean {
  return (
    executions.plans().some(({ decisionId }) => !executions.isVerifying(decisionId)) ||
    openIncidents(knowledge).some(
      ({ openedAtMs, severity }) => severity < 4 && Math.abs(nowMs - openedAtMs) < 2 * minuteMs,
    )
  );
}

const verdictOn = ({ agent, nowMs }: GiveBackContext, plan: Plan): Verdict =>
  evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!;

/** Denials that waiting does not lift. */
const lastingDenials: readonly (ReasonCode | null)[] = [
  'GUARD_NO_RULE',
  'GUARD_RULE_DENY',
  'GUARD_MODE',
  'GUARD_NOBODY_TO_ASK',
  'GUARD_BREAKER',
];

/** A longer hold, such as the one after an action with an unknown result, is for an operator to lift. */
const holdMsMax = 4 * weekMs;

function outlookOfVerdict({ checks }: Verdict, why: Statement): ChangeOutlook {
  const denial = checks.find(
    ({ effect, code, retryAfterMs }) =>
      effect === 'deny' && (lastingDenials.includes(code) || (code === 'GUARD_HELD' && retryAfterMs! > holdMsMax)),
  );
  if (denial !== undefined) return { endsBy: 'operator', why: denial.why };
  return { endsBy: checks.some(({ effect }) => effect === 'ask') ? 'approval' : 'give-back', why };
}

/** Verdicts that only describe a wait. No plan runs on one. */
const previews = new WeakMap<OutstandingChange, { readonly basis: readonly unknown[]; readonly verdict: Verdict }>();

/** Asks the guard about the smallest step, to say in advance who will end the change. */
function waiting(context: GiveBackContext, change: OutstandingChange, why: Statement): ChangeOutlook {
  const { agent, nowMs } = context;
  const basis = [Math.floor(nowMs / minuteMs), ...surroundingsOf(agent, nowMs)];
  const known = previews.get(change);
  if (known !== undefined && hasSameItems(known.basis, basis)) return outlookOfVerdict(known.verdict, why);
  const { replicas } = settingsOf(change.spec);
  const action = replicas === undefined ? change.restore! : withReplicas(change.spec, replicas - 1);
  const verdict = verdictOn(context, giveBackPlan(context, change, action));
  previews.set(change, { basis, verdict });
  return outlookOfVerdict(verdict, why);
}

const retryMsMax = 10 * minuteMs;

function rehearsedStep(context: GiveBackContext, log: StepLog, change: OutstandingChange, watch: ChangeWatch) {
  const isScaleIn = change.class === 'replicas';
  const tooFew = () =>
    waiting(
      context,
      change,
      templated(phrase('nothing shows that fewer replicas of {0} would carry its load'), change.spec.target.id),
    );
  const actions = isScaleIn
    ? replicaSteps(context, change).map((to) => withReplicas(change.spec, to))
    : [change.restore!];
  if (actions.length === 0) {
    const [id] = unreadyAmongKept(context.topology, change.spec.target.id, settingsOf(change.restore!).replicas!);
    if (id === undefined) return tooFew();
    return waiting(context, change, templated(phrase('an added replica stands in for {0}, which is not ready'), id));
  }
  const drafts = actions.map((action) => giveBackPlan(context, change, action));
  const verdicts = drafts.map((plan) => verdictOn(context, plan));
  // A rule may grant a plan only once it is rehearsed.
  const mayRun = ({ checks }: Verdict) =>
    checks.every(({ effect, code }) => effect !== 'deny' || code === 'GUARD_NO_RULE' || code === 'GUARD_NOBODY_TO_ASK');
  if (!verdicts.some(mayRun)) return outlookOfVerdict(verdicts.at(-1)!, verdicts.at(-1)!.why);
  const plans = rehearse(context, log, drafts, watch);
  if (plans === null) return null;
  const safe = plans
    .filter((plan) => !isScaleIn || carriesLoad(context, change, plan))
    .map((plan) => ({ plan, verdict: verdictOn(context, plan) }));
  const chosen =
    safe.find(({ verdict }) => verdict.effect === 'auto') ?? safe.find(({ verdict }) => verdict.effect === 'ask');
  watch.refusals = chosen === undefined ? watch.refusals + 1 : 0;
  if (chosen !== undefined) return chosen.plan;
  watch.retryAtMs = context.nowMs + exponentialBackoffMs(minuteMs, Math.floor(watch.refusals / 3), retryMsMax);
  const verdict = safe.at(-1)?.verdict;
  return verdict === undefined ? tooFew() : outlookOfVerdict(verdict, verdict.why);
}

/** The plans that the twin was asked about, with their rehearsals; null while it is working. */
function rehearse({ agent, nowMs }: GiveBackContext, log: StepLog, plans: Plan[], watch: ChangeWatch): Plan[] | null {
  if (!agent.options.rehearses) return plans;
  const asked = watch.rehearsal;
  if (asked === null || isAbandoned(asked, nowMs, rehearsalTimeoutMs)) {
    watch.rehearsal = askTwin(agent, log, `give-back/${plans[0]?.planHash}`, plans, nowMs);
    return null;
  }
  const answer = twinAnswerTo(asked, nowMs, rehearsalTimeoutMs);
  if (answer === null) return null;
  watch.rehearsal = null;
  return plans.flatMap((plan) => {
    const rehearsal = answer[asked.plans.findIndex(({ planHash }) => planHash === plan.planHash)];
    return rehearsal ? { ...plan, rehearsal } : [];
  });
}
