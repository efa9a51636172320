import { lazily } from '../../../model/collections/memoize.ts';
import type { DecisionId } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { KeptFact } from '../../../model/plans/plan-evidence.ts';
import type { Signal } from '../../../model/signal.ts';
import { minuteMs } from '../../../model/time.ts';
import { endingOf, unattendedRepairsOf } from '../../knowledge/attempts.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { type RejectedVersion, rejectedVersionsOf } from '../../knowledge/rejected-versions.ts';
import { repairKeyOf, runsInWaves } from '../../knowledge/storms.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { isBoundedTrial, unattendedTrialsOf } from '../unattended-trials.ts';

/** What the conditions may read of the journal. It survives a restart of the agent, and holds no reply of the model. */
export interface JournalFacts extends Pick<Knowledge, 'signals' | 'clearedSignals' | 'changesMade'> {
  /** The facts that were kept, each with the last time at which it may have been seen. */
  readonly kept: () => readonly RecalledFact[];
  /** The signals of the plan's incident, with those that have cleared. */
  readonly symptoms: () => readonly Signal[];
  /** When that incident opened, from which time an operator could have seen it. */
  readonly openedAtMs: number;
  readonly rejectedVersionsOf: (workloadId: string) => ReadonlyMap<string, RejectedVersion>;
  /** The incident's unattended repairs other than starts, and the application's recent trials that did not succeed. */
  readonly earlierTrials: () => readonly DecisionId[];
  /** The decision in which an action has run for this incident, or in one of those trials. */
  readonly earlierRunOf: (action: string) => DecisionId | undefined;
}

/** `isRecalled` says that an earlier process saw it, so that the monitor knows nothing of it. */
type RecalledFact = KeptFact & { readonly atMs: number; readonly isRecalled: boolean };

interface Scope {
  readonly knowledge: Knowledge;
  readonly monitor: Monitor;
  readonly plan: Plan;
  readonly workloadIds: readonly string[];
  readonly nowMs: number;
}

/** A trial that replaces replicas can end its incident and open another for the same fault, so it counts this long. */
const failedTrialCountsMs = 30 * minuteMs;

export function journalFactsOf(scope: Scope): JournalFacts {
  const { knowledge, plan } = scope;
  const { signals, clearedSignals, changesMade } = knowledge;
  const earlierTrials = lazily(() => earlierTrialsOf(scope));
  return {
    signals,
    clearedSignals,
    changesMade,
    kept: lazily(() => keptFactsOf(scope)),
    symptoms: () => symptomsOf(scope),
    openedAtMs: knowledge.incidents.get(plan.incidentId)?.openedAtMs ?? Infinity,
    rejectedVersionsOf: (workloadId) => rejectedVersionsOf(knowledge, workloadId),
    earlierTrials,
    earlierRunOf: (action) =>
      [...(knowledge.incidents.get(plan.incidentId)?.decisionIds ?? []), ...earlierTrials()].find(
        (id) =>
          id !== plan.decisionId &&
          knowledge.decisions
            .get(id)
            ?.actions.values()
            .some(({ spec }) => spec.name === action),
      ),
  };
}

/**
 * When the plan's incident began, if an earlier process of the agent opened it. A restarted agent raises the signals again as if
 * they had just begun.
 */
export function recalledOnsetMs(
  { knowledge, monitor }: Pick<Scope, 'knowledge' | 'monitor'>,
  { incidentId }: Pick<Plan, 'incidentId'>,
  nowMs: number,
): number | undefined {
  const incident = knowledge.incidents.get(incidentId);
  if (incident === undefined || incident.openedAtMs > (monitor.beganAtMs ?? nowMs)) return undefined;
  return knowledge.histories.get(incidentId)?.firstSymptomAtMs ?? incident.openedAtMs;
}

function symptomsOf(scope: Scope): Signal[] {
  const { signals, clearedSignals, incidents } = scope.knowledge;
  const ids = incidents.get(scope.plan.incidentId)?.signalIds ?? [];
  const symptoms = ids.flatMap((id) => signals.get(id) ?? clearedSignals.get(id) ?? []);
  const onsetMs = recalledOnsetMs(scope, scope.plan, scope.nowMs);
  return onsetMs === undefined
    ? symptoms
    : symptoms.map((signal) => ({ ...signal, sinceMs: Math.min(signal.sinceMs, onsetMs) }));
}

function keptFactsOf({ knowledge, monitor, nowMs }: Scope): RecalledFact[] {
  const beganAtMs = monitor.beganAtMs ?? nowMs;
  return [...knowledge.keptFacts.values()].flatMap(({ fact, atMs, untilMs }) => {
    const isRecalled = atMs <= beganAtMs;
    return fact ? { ...fact, isRecalled, atMs: isRecalled ? Math.min(untilMs ?? atMs, beganAtMs) : atMs } : [];
  });
}

function earlierTrialsOf(scope: Scope): DecisionId[] {
  const { knowledge, monitor, plan, workloadIds, nowMs } = scope;
  const applicationsOf = (ids: readonly string[]) => new Set(ids.map((id) => applicationOf(monitor, id)));
  const incident = knowledge.incidents.get(plan.incidentId);
  const recent = unattendedRepairsOf(knowledge, (endedAtMs) => nowMs - endedAtMs < failedTrialCountsMs).filter(
    (trial) =>
      isBoundedTrial(trial) &&
      endingOf(trial) !== 'succeeded' &&
      !applicationsOf(trial.verdict?.evidence?.workloadIds ?? []).isDisjointFrom(applicationsOf(workloadIds)),
  );
  // A repair in waves is one trial, which its waves bound.
  const isSameRepair = (other: Plan) =>
    other.incidentId !== plan.incidentId &&
    runsInWaves(knowledge, plan) &&
    knowledge.incidents.get(other.incidentId)?.stormId === incident?.stormId &&
    repairKeyOf(other) === repairKeyOf(plan);
  const counted = [...(incident ? unattendedTrialsOf(scope, incident) : []), ...recent].filter(
    (one) => one.id !== plan.decisionId && one.verdict?.evidence?.kind !== 'crash' && !isSameRepair(one.plan),
  );
  return [...new Set(counted.map(({ id }) => id))];
}
