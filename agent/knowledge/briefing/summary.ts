import { inOwnNames, namePrefixOf } from '../../../model/incidents/own-names.ts';
import { hasTemplate, type Statement } from '../../../model/statement.ts';
import { titleCauseOf } from '../incident-title.ts';
import { riskNotes } from '../model-advice.ts';
import { modelAnswerOf } from '../model-answer.ts';
import { affectedLines } from './affected.ts';
import { dangersOf } from './dangers.ts';
import { earlierFaultLines } from './earlier-fault.ts';
import { explainFault, type FaultExplanation } from './explanation.ts';
import { modelRiskLines } from './model-lines.ts';
import { nextStepOf } from './next-step.ts';
import { type RepairSummary, summarizeRepair } from './repair.ts';
import type { SummaryScope, SummarySubject } from './summary-subject.ts';

/** What a person must read about a fault, in ten seconds. Pages, chat messages and approval cards all render this. */
export interface FaultSummary extends FaultExplanation {
  /** How the repair could do harm, the worst first. No rendering may leave one out. */
  readonly dangers: readonly Statement[];
  /** For a storm: its workloads, counted and named. */
  readonly affected: readonly Statement[];
  /** The earlier incident that this one repeats, with its cure. */
  readonly earlier: readonly Statement[];
  readonly repair: RepairSummary | null;
  /** Where a person should begin. Empty if there is a repair that is more than a guess. */
  readonly nextStep: readonly Statement[];
  /** What the engine puts before the owner's names, such as a Compose project. */
  readonly namePrefix: string | undefined;
}

/** The one summary of a fault and its repair. */
export function summarizeFault(scope: SummaryScope, subject: SummarySubject): FaultSummary {
  const { incident, decision } = subject;
  const cause = subject.cause ?? (incident && titleCauseOf(scope.knowledge, incident));
  const explanation = explainFault(scope, { ...subject, cause });
  const dangers = withModelsRisk(scope, subject, decision ? dangersOf(scope, decision) : []);
  return {
    ...explanation,
    dangers,
    affected: affectedLines(incident),
    earlier: earlierFaultLines(
      scope.knowledge,
      incident ?? (decision ? scope.knowledge.incidents.get(decision.plan.incidentId) : undefined),
    ),
    repair: decision && summarizeRepair(scope, decision, dangers),
    nextStep: nextStepOf(scope, { ...subject, cause }),
    namePrefix: prefixOf(scope, subject),
  };
}

/** The guard only knows that the model has named a risk. A person who repairs by hand must read it too. */
function withModelsRisk(scope: SummaryScope, { incident }: SummarySubject, dangers: readonly Statement[]): Statement[] {
  const answer = incident?.resolvedAtMs === null ? modelAnswerOf(scope.knowledge, incident.id) : null;
  const risk = answer ? modelRiskLines(answer, scope.modelWordsOf?.(incident!.id) ?? null) : [];
  const isRepeated = (line: Statement) => Object.values(riskNotes).some((template) => hasTemplate(line, template));
  return [...dangers.filter((line) => risk.length === 0 || !isRepeated(line)), ...risk];
}

function prefixOf(
  { inventory }: SummaryScope,
  { incident, decision, applications = [] }: SummarySubject,
): string | undefined {
  const ids = [
    ...applications.flatMap(({ workloadIds }) => workloadIds),
    ...(incident?.workloadIds ?? []),
    ...(decision?.plan.blastRadius.workloads ?? []),
  ];
  const workload = inventory?.workloads.find(({ id }) => ids.includes(id));
  return inventory && workload ? namePrefixOf(workload, inventory.workloads) : undefined;
}

/** Their values are quoted from a program, a spec or a shell, where a name must stay as it is. */
const verbatimCodes: ReadonlySet<string> = new Set(['field-change', 'command', 'fix-command']);

/** A line of a summary with the owner's names for services, such as `web` for `shop-web`. */
export const inOwnersNames = (line: Statement, { namePrefix }: Pick<FaultSummary, 'namePrefix'>): Statement =>
  verbatimCodes.has(line.code) ? line : inOwnNames(line, namePrefix);
