import { type ActionSpec, settingsOf } from '../../model/actions.ts';
import type { DecisionId } from '../../model/entity.ts';
import { isHighSeverity } from '../../model/incident.ts';
import type { Workload } from '../../model/inventory.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import { clearsChange } from '../../model/plans/experiment-state.ts';
import { hourMs } from '../../model/time.ts';
import { isObserved, type ObservedChange } from './incident-attempts.ts';
import { openIncidents } from './incident-queries.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';

/** What the attempts so far say against a version of a workload. */
export interface RejectedVersion {
  /**
   * `bad`: trusted evidence blamed it for a fault. `doubted`: it was blamed, but the version before did no better.
   * `withdrawn`: it was rolled back without being blamed.
   */
  readonly standing: 'bad' | 'doubted' | 'withdrawn';
  readonly decisionId: DecisionId;
  /** The version that was to replace it, if that is still known. */
  readonly fallback: string | null;
  readonly atMs: number;
}

const releaseCauses: readonly (string | null | undefined)[] = ['bad-deploy', 'config-error'];
const versionOf = (action: ActionSpec | null) => (action === null ? undefined : settingsOf(action).version);

/** Whether a step leaves a version that trusted evidence blames, so that its undo would deploy a bad release. */
export function leavesBadVersion({ cause, trust }: Plan, { action, undo }: PlanStep): boolean {
  return (
    versionOf(undo) !== undefined &&
    releaseCauses.includes(cause.kind) &&
    cause.entity.id === action.target.id &&
    trust !== 'pushed'
  );
}

const deploysOf = ({ changesMade }: Knowledge, workloadId: string): ObservedChange[] =>
  [...changesMade.values().filter(isObserved)].filter(
    ({ kind, entity }) => kind === 'deploy' && entity.id === workloadId,
  );

/** A workload's versions that were rolled back. One that has run again, and was replaced without a fault, is forgiven. */
export function rejectedVersionsOf(knowledge: Knowledge, workloadId: string): Map<string, RejectedVersion> {
  const deploys = deploysOf(knowledge, workloadId);
  const rejected = new Map(summarizedRejections(knowledge, workloadId));
  for (const decision of knowledge.decisions.values()) {
    const { id: decisionId, plan, outcome } = decision;
    if (plan.parts !== undefined) continue;
    if (clearsChange(outcome?.experiment) || (outcome?.result === 'inconclusive' && outcome.undone === 'undone'))
      continue;
    for (const step of plan.steps) {
      const version = step.action.target.id === workloadId ? versionOf(step.undo) : undefined;
      if (version === undefined) continue;
      const isBlamed = leavesBadVersion(plan, step);
      const untilMs = knowledge.incidents.get(plan.incidentId)?.resolvedAtMs ?? Infinity;
      const replacements = isBlamed ? [...deploys, ...plansOnOtherVersions(knowledge, workloadId, version)] : [];
      const byHand = replacements.find(({ atMs }) => atMs > plan.atMs && atMs <= untilMs);
      // A failure after the incident has ended comes from a later fault, and says nothing for the version.
      const result = outcome && outcome.atMs > untilMs ? 'succeeded' : outcome?.result;
      const standing = wasApplied(decision, step) ? standingAfter(result, isBlamed) : byHand && 'bad';
      const atMs = Math.max(byHand?.atMs ?? plan.atMs, outcome?.atMs ?? 0);
      if (standing) rejected.set(version, { standing, decisionId, fallback: versionOf(step.action) ?? null, atMs });
    }
  }
  const wasWellAt = (atMs: number) =>
    !knowledge.incidents
      .values()
      .some(
        ({ workloadIds, openedAtMs, resolvedAtMs }) =>
          workloadIds?.includes(workloadId) && openedAtMs <= atMs && atMs <= (resolvedAtMs ?? Infinity),
      );
  for (const [version, { atMs }] of rejected) {
    const returned = deploys.findLastIndex((deploy) => deploy.to === version && deploy.atMs > atMs);
    const replaced = returned < 0 ? undefined : deploys[returned + 1];
    if (replaced !== undefined && wasWellAt(replaced.atMs)) rejected.delete(version);
  }
  return rejected;
}

/**
 * The plans that found a workload on another version than this one. They show that it was replaced even if the event of
 * that deploy was lost, as while no agent was running.
 */
function plansOnOtherVersions({ decisions }: Knowledge, workloadId: string, version: string): Plan[] {
  const startsElsewhere = ({ action, undo }: PlanStep) =>
    action.target.id === workloadId && (versionOf(undo) ?? version) !== version;
  return [...decisions.values()].map(({ plan }) => plan).filter(({ steps }) => steps.some(startsElsewhere));
}

const wasApplied = ({ actions }: Decision, { id }: PlanStep): boolean =>
  actions.values().some(({ stepId, state }) => stepId === id && state !== 'refused');

function standingAfter(
  result: OutcomeResult | null | undefined,
  isBlamed: boolean,
): RejectedVersion['standing'] | null {
  if (result === 'failed' || result === 'error') return isBlamed ? 'doubted' : null;
  return isBlamed ? 'bad' : 'withdrawn';
}

function summarizedRejections({ oldDecisions }: Knowledge, workloadId: string): [string, RejectedVersion][] {
  return [...oldDecisions].flatMap(
    ([
      decisionId,
      {
        rollbackUndos = [],
        actions: [first],
        endedAtMs,
      },
    ]) =>
      rollbackUndos.flatMap((json): [string, RejectedVersion][] => {
        const undo: ActionSpec = JSON.parse(json);
        const [version, standing] = [
          versionOf(undo),
          standingAfter(first?.outcome, releaseCauses.includes(first?.cause)),
        ];
        if (undo.target.id !== workloadId || version === undefined || standing === null) return [];
        return [[version, { standing, decisionId, fallback: null, atMs: endedAtMs }]];
      }),
  );
}

/** What the attempts say against the version that an action would deploy. */
export function rejectionOf(knowledge: Knowledge, action: ActionSpec): RejectedVersion | undefined {
  const version = versionOf(action);
  return version === undefined ? undefined : rejectedVersionsOf(knowledge, action.target.id).get(version);
}

/** The samples of a version show its fault within this time. */
const showsWithinMs = 90_000;

/**
 * The versions that have run only during a workload's present outage, as hasty fixes do, each with the one before it.
 * Once deploys have gone on for an hour, going back past all of them is for the owner to decide.
 */
function versionsOfOutage(knowledge: Knowledge, workloadId: string): Map<string | null, string | null> {
  const onsets = openIncidents(knowledge)
    .filter(
      (incident) =>
        isHighSeverity(incident) && (incident.entity.id === workloadId || incident.workloadIds?.includes(workloadId)),
    )
    .flatMap(({ signalIds }) =>
      signalIds.flatMap((id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? []),
    )
    .filter(({ severity, harm, trust }) => (severity === 'critical' || harm) && trust !== 'pushed')
    .map(({ sinceMs }) => sinceMs);
  const onsetMs = Math.min(...onsets);
  const deploys = deploysOf(knowledge, workloadId).filter(({ atMs }) => atMs >= onsetMs - showsWithinMs);
  if (deploys.some(({ atMs }) => atMs > onsetMs + hourMs)) return new Map();
  const failed = deploys.filter(
    ({ to }, index) => (deploys[index + 1]?.atMs ?? Infinity) > onsetMs && to !== deploys[0]?.from,
  );
  return new Map(failed.reverse().map(({ to, from }) => [to, from]));
}

/** The newest earlier version that is neither known to be bad, nor has only run during the present outage; null if there is none. */
export function lastGoodVersionOf(knowledge: Knowledge, { id, version, previousVersion }: Workload): string | null {
  const rejected = rejectedVersionsOf(knowledge, id);
  const ofOutage = versionsOfOutage(knowledge, id);
  const passed = new Set([version]);
  for (let candidate = previousVersion; candidate !== null && !passed.has(candidate);) {
    const rejection = rejected.get(candidate);
    if (rejection?.standing !== 'bad' && !ofOutage.has(candidate)) return candidate;
    passed.add(candidate);
    candidate = ofOutage.get(candidate) ?? rejection?.fallback ?? null;
  }
  return null;
}
