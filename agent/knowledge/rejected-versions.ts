import { type ActionSpec, settingsOf } from '../../model/actions.ts';
import type { DecisionId } from '../../model/entity.ts';
import type { Workload } from '../../model/inventory.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';
import { isObserved } from './trials.ts';

/** What the trials so far say against a version of a workload. */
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

/** A workload's versions that were rolled back. One that has run again, and was replaced without a fault, is forgiven. */
export function rejectedVersionsOf(knowledge: Knowledge, workloadId: string): Map<string, RejectedVersion> {
  const deploys = [...knowledge.changesMade.values().filter(isObserved)].filter(
    ({ kind, entity }) => kind === 'deploy' && entity.id === workloadId,
  );
  const rejected = new Map(summarizedRejections(knowledge, workloadId));
  for (const decision of knowledge.decisions.values()) {
    const { id: decisionId, plan, outcome } = decision;
    for (const step of plan.steps) {
      const version = step.action.target.id === workloadId ? versionOf(step.undo) : undefined;
      if (version === undefined) continue;
      const isBlamed = leavesBadVersion(plan, step);
      const untilMs = knowledge.incidents.get(plan.incidentId)?.resolvedAtMs ?? Infinity;
      const byHand = isBlamed ? deploys.find(({ atMs }) => atMs > plan.atMs && atMs <= untilMs) : undefined;
      const standing = wasApplied(decision, step) ? standingAfter(outcome?.result, isBlamed) : byHand && 'bad';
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

/** What the trials say against the version that an action would deploy. */
export function rejectionOf(knowledge: Knowledge, action: ActionSpec): RejectedVersion | undefined {
  const version = versionOf(action);
  return version === undefined ? undefined : rejectedVersionsOf(knowledge, action.target.id).get(version);
}

/** The newest earlier version that is not known to be bad; null if there is none. */
export function lastGoodVersionOf(knowledge: Knowledge, { id, version, previousVersion }: Workload): string | null {
  const rejected = rejectedVersionsOf(knowledge, id);
  const passed = new Set([version]);
  for (let candidate = previousVersion; candidate !== null && !passed.has(candidate); ) {
    const rejection = rejected.get(candidate);
    if (rejection?.standing !== 'bad') return candidate;
    passed.add(candidate);
    candidate = rejection.fallback;
  }
  return null;
}
