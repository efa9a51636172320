import type { Action } from '../../model/action.ts';
import type { Rehearsal } from '../../model/plan.ts';
import { outcomeByHand, proposalDoneBy, ruleBehind } from './done-by-hand.ts';
import { wasInterrupted } from './exits.ts';
import { type Decision, type Knowledge, rememberedMs } from './knowledge.ts';
import { hasRelapsedOn } from './relapse.ts';
import type { PastAction } from './track-record.ts';
import { isBad } from './track-record.ts';

/** Share of paired samples from which on doing nothing counts as recovery by itself. */
const recoversAloneShare = 0.5;

interface Derived {
  readonly changes: number;
  readonly past: readonly PastAction[];
  readonly refusals: readonly PastAction[];
}

/** What was derived last, for each agent's knowledge: a judgement without news in between costs nothing. */
const derived = new WeakMap<Knowledge, Derived>();

/**
 * What the agent and people have done, oldest first: the input of budgets, cooldowns, breakers and earned autonomy. Of
 * what is long past only what ended badly is left: it counts until a person resets the record.
 * Refused calls changed nothing and are left out; an unknown one counts as done.
 */
export function pastActions(knowledge: Knowledge, nowMs: number): readonly PastAction[] {
  const { past } = derivedFrom(knowledge);
  const sinceMs = nowMs - rememberedMs;
  return past[0] === undefined || past[0].atMs >= sinceMs
    ? past
    : past.filter((one) => one.atMs >= sinceMs || isBad(one));
}

/** What the engine refused, oldest first. */
export function pastRefusals(knowledge: Knowledge, nowMs: number): readonly PastAction[] {
  return derivedFrom(knowledge).refusals.filter((one) => one.atMs >= nowMs - rememberedMs);
}

function derivedFrom(knowledge: Knowledge): Derived {
  const known = derived.get(knowledge);
  if (known?.changes === knowledge.changes) return known;
  const made = derive(knowledge);
  derived.set(knowledge, made);
  return made;
}

function derive(knowledge: Knowledge): Derived {
  const past = [...actionsOfPeople(knowledge)];
  const refusals: PastAction[] = [];
  for (const decision of knowledge.decisions.values()) {
    for (const action of decision.actions.values())
      (action.state === 'refused' ? refusals : past).push(pastOf(decision, action));
  }
  const inOrder = (a: PastAction, b: PastAction) => a.atMs - b.atMs;
  return { changes: knowledge.changes, past: past.sort(inOrder), refusals: refusals.sort(inOrder) };
}

function pastOf(decision: Decision, action: Action): PastAction {
  const { id, plan, verdict, outcome, intendedAtMs } = decision;
  return {
    atMs: intendedAtMs.get(action.id) ?? action.atMs,
    by: 'agent',
    name: action.spec.name,
    target: action.spec.target,
    decisionId: id,
    incidentId: plan.incidentId,
    playbook: plan.playbook,
    cause: plan.cause.kind,
    causeOf: plan.cause.entity,
    rule: verdict?.rule ?? null,
    purpose: action.purpose,
    outcome: outcome?.result ?? null,
    counts: neededHelp(plan.rehearsal),
    ineffective: hasRelapsedOn(decision, action.spec.target.id),
    ...(Object.hasOwn(plan.exits ?? {}, action.spec.target.id) ? { wasStopped: true } : {}),
    ...(wasInterrupted(outcome) ? { interrupted: true } : {}),
    ...('member' in action.spec.params && { member: action.spec.params.member }),
    ...(action.launchCause && { launchFailure: { cause: action.launchCause, detail: action.detail } }),
  };
}

/**
 * An outcome earns something only where rehearsal said that doing nothing would not have recovered, or surely later: the lower end of
 * what the plan spares is above nothing.
 */
function neededHelp(rehearsal: Rehearsal): boolean {
  if (rehearsal.status !== 'rehearsed') return false;
  return rehearsal.recoversAlone < recoversAloneShare || rehearsal.spared[0] > 0;
}

/** What people changed; where they did by hand what was proposed, it speaks for the playbook or against it. */
function actionsOfPeople(knowledge: Knowledge): readonly PastAction[] {
  return knowledge.controls.flatMap((control) => {
    const { event, atMs, entity, decisionId, incidentId, why } = control;
    if (event !== 'person-change-seen' || entity === null) return [];
    const proposal = proposalDoneBy(control, knowledge);
    return [
      {
        atMs,
        by: 'person' as const,
        did: why,
        name: null,
        target: entity,
        decisionId,
        incidentId,
        playbook: proposal?.plan.playbook ?? null,
        cause: proposal?.plan.cause.kind ?? null,
        rule: proposal === null ? null : ruleBehind(proposal),
        purpose: 'apply' as const,
        outcome: proposal === null ? null : outcomeByHand(proposal, atMs, knowledge),
        counts: proposal !== null && neededHelp(proposal.plan.rehearsal),
        ineffective: false,
      },
    ];
  });
}
