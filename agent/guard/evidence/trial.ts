import { phrase } from '../../../model/messages/language.ts';
import { chooserOf, isChosenByModel, isChosenByRules, isGuess } from '../../../model/plans/chooser.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { minuteMs } from '../../../model/time.ts';
import { isWorkSucceeding, readSli } from '../../analyze/slis/read-sli.ts';
import { endingOf, unattendedRepairsOf } from '../../knowledge/attempts.ts';
import { adviceOf } from '../../knowledge/model-advice.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { carriesOut } from '../menu-choices.ts';
import { boundedTrialsMax, isBoundedTrial, unattendedTrialsOf } from '../unattended-trials.ts';
import {
  allMet,
  type ConditionResult,
  type Conditions,
  type ConditionTest,
  describeSliReading,
  type EvidenceCase,
  met,
  replicasIn,
  unmet,
} from './evidence-case.ts';
import { hostIsWell } from './hang.ts';
import {
  canReturn,
  dependenciesWereWell,
  fitsItsPeers,
  isNotRedeployed,
  isNotStillPreparing,
  showsNoMigration,
  undoesAnEdit,
} from './regression.ts';
import { coresSetBy, growsAtMost, nodesHaveRoom, raisesCoresAtMost, wasNotScaledDown } from './saturation.ts';
import { dependenciesAreUp, dependenciesAreWell, hasNotFailed } from './shared-conditions.ts';
import { isStateless, restartsNoStore } from './stateless.ts';
import { finishesLittleWork, outsideServicesAreWell, runsNoLongTask } from './trial-costs.ts';

/*
 * The bounded trial: while work is harmed, an action that is cheap to get wrong may run without a proof of the cause. The
 * first three conditions read only what engines report and what the agent queries. Text can forbid a trial, never allow one.
 */

/** The largest step of a size on the menu. */
const growthMax = 4;
/** A trial that replaces replicas can end its incident and open another for the same fault, so it counts this long. */
const failedTrialCountsMs = 30 * minuteMs;

interface TrialKind {
  readonly cheap: readonly ConditionTest[];
  readonly forbidden: readonly ConditionTest[];
}

const ofIncrease = [wasNotScaledDown, dependenciesAreWell];

/** By the proof that the plan lacks. A start has no row, since only a crash shows that nobody meant the stop. */
const trialKinds: Readonly<Partial<Record<ProvableKind | 'cpu', TrialKind>>> = {
  hang: { cheap: [restartsNoStore, finishesLittleWork], forbidden: [runsNoLongTask, dependenciesAreUp, hostIsWell] },
  regression: {
    cheap: [isStateless, canReturn],
    forbidden: [
      showsNoMigration,
      isNotStillPreparing,
      undoesAnEdit,
      fitsItsPeers,
      isNotRedeployed,
      dependenciesWereWell,
    ],
  },
  saturation: { cheap: [isStateless, growsAtMost(growthMax), nodesHaveRoom], forbidden: ofIncrease },
  cpu: { cheap: [isStateless, raisesCoresAtMost(growthMax)], forbidden: ofIncrease },
};

/**
 * The five conditions of a trial of this plan; null if such a plan is never tried.
 * @param unproven the kind of proof that could speak for the plan
 */
export function trialConditionsFor({ plan }: EvidenceCase, unproven: ProvableKind | undefined): Conditions | null {
  const setsCores = plan.steps.every(({ action }) => coresSetBy(action) !== undefined);
  const kind = setsCores ? trialKinds.cpu : unproven && trialKinds[unproven];
  if (kind === undefined) return null;
  const all =
    (tests: readonly ConditionTest[]): ConditionTest =>
    (given) =>
      allMet(tests.map((test) => test(given)));
  // A trial must not run what a failure under proof has locked.
  const record = unproven ? [hasNotFailed(unproven)] : [];
  return {
    harm: isHarmMeasured,
    cheap: all(kind.cheap),
    'not-forbidden': all([...kind.forbidden, outsideServicesAreWell, ...record]),
    'first-choice': isFirstChoice,
    bounded: (given) => isBounded(given, unproven),
  };
}

const applicationsOf = ({ monitor }: EvidenceCase, workloadIds: readonly string[]): Set<string> =>
  new Set(workloadIds.map((id) => applicationOf(monitor, id)));

const isHarmMeasured: ConditionTest = (given) => {
  const { monitor, facts } = given;
  const applications = applicationsOf(given, given.workloadIds);
  const harmed = monitor.work
    .list()
    .values()
    .filter(({ isTrusted, workloadId }) => isTrusted && applications.has(applicationOf(monitor, workloadId)))
    .map((sli) => readSli(given, sli, { onsetMs: facts.causeSinceMs }))
    .find((reading) => reading.state === 'bad' && !isWorkSucceeding(reading));
  return harmed && applications.size === 1
    ? met(phrase('work is harmed now; {0}'), describeSliReading(harmed))
    : unmet(phrase('no trusted SLI of {0} shows harm now'), [...applications].join(', '));
};

/**
 * The rules' first choice is the plan that they have made the incident's decision. While they still rank their candidates,
 * none counts as a trial, so that being cheap never moves a plan ahead of a likelier cure. An entry of the menu is judged
 * as if the model had chosen it.
 */
const isFirstChoice: ConditionTest = ({ plan, knowledge, topology }) => {
  const isDecided = knowledge.decisions.get(plan.decisionId)?.plan.planHash === plan.planHash;
  const [first] = adviceOf(knowledge, plan.incidentId)?.choices ?? [];
  const { choice } = plan;
  const isModelsFirst = isDecided
    ? first && choice && carriesOut(choice, first, topology)
    : choice && isChosenByModel(plan);
  if (isModelsFirst) return met(phrase('it is the first choice of the language model'));
  if (first !== undefined || !isChosenByRules(plan))
    return unmet(phrase('it is not the first choice of the language model'));
  if (isGuess(plan) || chooserOf(plan) === 'sighting') return unmet(phrase('it is a guess'));
  return isDecided
    ? met(phrase('it is the first choice of the rules, and no guess'))
    : unmet(phrase('it is not the first choice of the rules'));
};

const isBounded = (given: EvidenceCase, kind: ProvableKind | undefined): ConditionResult => {
  const rolled = given.plan.steps.find(
    ({ action }) =>
      kind === 'hang' && action.target.kind === 'workload' && replicasIn(given, action.target.id).length > 1,
  );
  if (rolled)
    return unmet(
      phrase('it restarts the next replica of {0} before the first is seen to work'),
      rolled.action.target.id,
    );
  const earlier = earlierTrialsOf(given);
  return earlier.length < boundedTrialsMax
    ? met(phrase('it is trial {0} of at most {1}'), earlier.length + 1, boundedTrialsMax)
    : unmet(phrase('{0} were already tried unattended'), earlier.join(', '));
};

/** The incident's unattended repairs other than starts, and the application's recent trials that did not succeed. */
function earlierTrialsOf(given: EvidenceCase): string[] {
  const { knowledge, plan, nowMs } = given;
  const incident = knowledge.incidents.get(plan.incidentId);
  const applications = applicationsOf(given, given.workloadIds);
  const recent = unattendedRepairsOf(knowledge, (endedAtMs) => nowMs - endedAtMs < failedTrialCountsMs).filter(
    (trial) =>
      isBoundedTrial(trial) &&
      endingOf(trial) !== 'succeeded' &&
      !applicationsOf(given, trial.verdict?.evidence?.workloadIds ?? []).isDisjointFrom(applications),
  );
  const own = incident ? unattendedTrialsOf(given, incident) : [];
  const counted = [...own, ...recent].filter(
    ({ id, verdict }) => id !== plan.decisionId && verdict?.evidence?.kind !== 'crash',
  );
  return [...new Set(counted.map(({ id }) => id))];
}
