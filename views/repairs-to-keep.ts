import { endingDecisionOf, hasDroppedWork, keepRequestOf, repairStepsOf } from '../agent/knowledge/cures.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { RepairStep } from '../model/actions/repair-steps.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { isWrittenPlan } from '../model/plans/written-steps.ts';

/** A written repair that ended an incident. Its texts are exact, and not escaped for display. */
export interface RepairToKeep {
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId;
  /** As the model named it. */
  readonly cause: string;
  /** In a step that ran in one instance, `workload` is the id of that instance. */
  readonly steps: readonly RepairStep[];
  readonly purposes: readonly string[];
  /** What the model said may be lost; empty for nothing. */
  readonly mayLose: string;
  readonly hasDroppedWork: boolean;
  /** Whether counted work has confirmed it. */
  readonly isConfirmed: boolean;
  /** Who has queued it for review. */
  readonly queuedBy: string | null;
}

export function repairsToKeep(knowledge: Knowledge): { readonly repairs: readonly RepairToKeep[] } {
  const repairs = [...knowledge.incidents.values()].flatMap(({ id, causeTitle, title }): RepairToKeep[] => {
    const decision = endingDecisionOf(knowledge, id);
    const steps = decision && isWrittenPlan(decision.plan) ? repairStepsOf(decision.plan) : null;
    if (decision === null || steps === null) return [];
    const { proposal } = decision.plan;
    return [
      {
        incidentId: id,
        decisionId: decision.id,
        cause: proposal?.written?.cause || renderStatement(causeTitle ?? title),
        steps,
        purposes: proposal?.written?.purposes ?? [],
        mayLose: proposal?.written?.mayLose ?? '',
        hasDroppedWork: hasDroppedWork(decision),
        isConfirmed: decision.outcome?.result === 'succeeded' && decision.outcome.verifiedBy === 'work',
        queuedBy: keepRequestOf(knowledge, id)?.person?.id ?? null,
      },
    ];
  });
  return { repairs };
}
