import { whyNotPermitted } from '../../../model/changes/undo-bounds.ts';
import { lazily } from '../../../model/collections/memoize.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { decideVerdictWithDangers } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { isSameChoice } from '../../guard/menu-choices.ts';
import { isDeletedPeer } from '../brief/workloads-of-brief.ts';
import { type Candidate, candidateOf } from '../candidate.ts';
import { readerOfTeams, teamsOfIncident } from '../model/team-reader.ts';
import type { Fault } from '../moves/fault.ts';
import { willRunUnattended } from '../ranking/readiness.ts';
import type { Situation } from '../situation.ts';
import { changesUndoneBy } from '../sources/draft-choice.ts';
import { offersForChoice } from '../sources/model-choices.ts';
import { offersOfRules } from '../sources/source-table.ts';
import { applyVetoes, whyRefused } from '../vetoes/veto-table.ts';
import { choiceOf, type ListedChoice, type PlannedEntry, type Ruling } from './choices.ts';
import { describeChoice, detailsOfChoice } from './describe-choice.ts';
import { choicesForWorkload, undoChoices } from './general-choices.ts';
import { stepChoices } from './step-choices.ts';

/** Bounds the size of the brief, and the number of plans that the guard evaluates for it. */
const entriesMax = 64;

const permitted: Ruling = { verdict: 'auto', why: templated(phrase('the policy lets it run unattended')) };
const alwaysPossible: Ruling = { verdict: 'auto', why: templated(phrase('it changes nothing')) };

/**
 * Everything that could be done about an incident, each entry with what would happen if it were chosen. It holds the
 * plans of the rules, and the general actions for every listed workload.
 * @param workloadIds the most relevant first, since the entries of the last ones are left out if there are too many
 */
export function menuOf(situation: Situation, workloadIds: readonly string[]): readonly PlannedEntry[] {
  const entries = choicesOfMenu(situation, workloadIds).map(({ choice, ruling, draft, isOfRules }) => ({
    ...choice,
    ...ruling(),
    draft,
    ...detailsOfChoice(choice, situation),
    isOfRules,
    does: describeChoice(choice, situation, draft ?? undefined),
  }));
  const passive = (['wait', 'hand-over'] as const).map((action) => {
    const choice = { action, target: null, value: null };
    return { ...choice, ...alwaysPossible, draft: null, isOfRules: false, does: describeChoice(choice, situation) };
  });
  return [...entries, ...passive].map((entry, index) => ({ id: `M${index + 1}`, ...entry }));
}

/** The choices on the menu that change something, in its order. */
export function choicesOfMenu(situation: Situation, workloadIds: readonly string[]): ListedChoice[] {
  const { moveScope, topology } = situation;
  const ofRules = offersOfRules(situation)
    .filter(({ draft }) => !isPageOnlyPlan(draft))
    .map((offer) => candidateOf(offer, situation));
  const general = moveScope
    ? generalChoices(moveScope, workloadIds, deletedPeersOf(situation, workloadIds), ofRules)
    : [];
  const planned = ofRules.map(({ draft }) => choiceOf(draft, topology));
  // The plans of the rules keep the place of their general twin, so that the order does not suggest a culprit.
  const ownPlans = planned.filter((choice) => !general.some((other) => isSameChoice(choice, other)));
  const unattended = lazily(() => applyVetoes(ofRules, situation).kept.filter(willRunUnattended));
  const all: readonly (MenuChoice & { isLargerSize?: boolean })[] = [...ownPlans, ...general].filter(
    (choice, index, list) => list.findIndex((other) => isSameChoice(choice, other)) === index,
  );
  return all
    .toSorted((a, b) => Number(a.isLargerSize ?? false) - Number(b.isLargerSize ?? false))
    .values()
    .flatMap((choice) => {
      const listed = listChoice(choice, situation, ofRules, unattended);
      return listed === null || (choice.isLargerSize && listed.ruling().verdict === 'deny')
        ? []
        : [{ ...listed, choice }];
    })
    .take(entriesMax)
    .toArray()
    .sort((a, b) => all.indexOf(a.choice) - all.indexOf(b.choice))
    .map(({ choice: { isLargerSize: _, ...choice }, ...listed }) => ({ ...listed, choice }));
}

/** The deleted workloads of the same application and teams. They are not listed, but their deletion can be undone. */
function deletedPeersOf({ agent, incident, topology }: Situation, workloadIds: readonly string[]): string[] {
  const { inventory } = topology;
  const { mayRead } = readerOfTeams(inventory, teamsOfIncident(agent.knowledge, inventory, incident));
  return (inventory.recordedChanges ?? [])
    .filter(({ verb, entity }) => verb === 'deleted' && mayRead(entity))
    .flatMap((change) => change.workloadIds)
    .filter((id) => isDeletedPeer({ monitor: agent.monitor, topology }, workloadIds, id));
}

/** A step is left out if a plan of the rules, or the undo of a recorded change, already does the same. */
function generalChoices(
  scope: Fault,
  workloadIds: readonly string[],
  deletedIds: readonly string[],
  ofRules: readonly Candidate[],
): MenuChoice[] {
  const undos = undoChoices(scope, [...workloadIds, ...deletedIds]);
  const planned = ofRules.flatMap(({ draft }) =>
    draft.steps.map(({ action }) => `${action.name} ${entityKey(action.target)}`),
  );
  const undone = undos.flatMap(({ target }) => (target ? `workload.rollback ${entityKey(target)}` : []));
  const covered = new Set([...planned, ...undone]);
  const steps = stepChoices(scope, workloadIds).filter(
    ({ target, value }) => target && !covered.has(`${value} ${entityKey(target)}`),
  );
  return [...undos, ...workloadIds.flatMap((id) => choicesForWorkload(scope, id)), ...steps];
}

/** Null if the entry would change nothing, or no engine can carry it out. */
function listChoice(
  choice: MenuChoice,
  situation: Situation,
  ofRules: readonly Candidate[],
  unattended: () => readonly Candidate[],
): ListedChoice | null {
  const known = ofRules.filter(({ draft }) => isSameChoice(choiceOf(draft, situation.topology), choice));
  // The rules may be offering the same plan as a guess, which asks. The entry must say what happens once the model chooses it.
  const asChosen = { ...situation, last: null };
  const candidates = [
    ...offersForChoice(situation, choice, ofRules).map((offer) => candidateOf(offer, asChosen)),
    ...known,
  ];
  const first = known[0] ?? candidates[0];
  if (first === undefined) {
    const why = whyNotUndone(choice, situation);
    return why && { choice, draft: null, isOfRules: false, ruling: () => ({ verdict: 'deny', why }) };
  }
  const ruling = lazily(() =>
    known.some((one) => unattended().includes(one)) ? permitted : rulingOn(choice, candidates, situation),
  );
  return { choice, draft: first.draft, isOfRules: known.length > 0, ruling };
}

function rulingOn(choice: MenuChoice, candidates: readonly Candidate[], situation: Situation): Ruling {
  const refusals = candidates.map((candidate) => whyRefused(candidate, situation));
  const isPermitted = (candidate: Candidate, index: number) =>
    refusals[index] === null && candidate.evidence === 'model' && willRunUnattended(candidate);
  if (situation.agent.options.advice?.plans && candidates.some(isPermitted)) return permitted;
  const asking = candidates[refusals.indexOf(null)];
  return asking
    ? { verdict: 'ask', why: whyAsking(choice, asking, situation) }
    : { verdict: 'deny', why: refusals[0]! };
}

/** The work that a restart interrupts cannot be brought back, so the reader is told of any sign of it. */
function whyAsking({ action }: MenuChoice, { plan, obstacles }: Candidate, { agent, nowMs }: Situation): Statement {
  const verdict =
    action === 'restart' ? evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithDangers) : null;
  const ofData = obstacles.find(({ code }) => code === 'GUARD_DATA_LOSS');
  return verdict?.dangers?.[0] ?? ofData?.why ?? templated(phrase('it needs an approval'));
}

/** A change that only a person can undo stays on the menu with the reason, since it may still be the cure. */
function whyNotUndone({ action, value }: MenuChoice, situation: Situation) {
  if (action !== 'undo') return null;
  const reasons = changesUndoneBy(situation, value).map((change) =>
    whyNotPermitted(change, situation.agent.guard.policy.limits),
  );
  return reasons.find((why) => why !== null) ?? null;
}
