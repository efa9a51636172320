import { isDecisionBlocked } from '../agent/knowledge/blocks.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { RiskClass } from '../model/actions.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { isPageOnlyPlan } from '../model/plan.ts';
import { optionKeyOf, type PlanOption } from '../model/plans/moves.ts';
import { entityDisplayName } from '../model/text.ts';
import { currentDecisions } from './current-decisions.ts';
import { planTitle } from './situation/titles.ts';

/** One thing that could be done about an incident. */
export interface OptionView {
  /** Those of its first step. */
  readonly action: string;
  readonly target: string;
  readonly title: string;
  readonly risk: RiskClass;
  readonly why: string;
  readonly droppedBecause: string | null;
  /** Set if it is a decision that has not ended. */
  readonly decisionId: DecisionId | null;
}

const othersMax = 2;

function viewOf({ steps, risk, why, droppedBecause }: PlanOption, decision?: Decision): OptionView[] {
  return steps.slice(0, 1).map(({ action }) =>
    renderForDisplay({
      action: action.name,
      target: entityDisplayName(action.target),
      title: planTitle(decision?.plan ?? { steps }),
      risk,
      why,
      droppedBecause,
      decisionId: decision?.id ?? null,
    }),
  );
}

const isLive = ({ plan, outcome, approval }: Decision): boolean =>
  outcome === null && !isPageOnlyPlan(plan) && ['requested', 'approved', undefined].includes(approval?.state);

/** The best first, and those that were dropped last. An incident that has ended has none. */
export function optionsOf(knowledge: Knowledge, id: IncidentId): OptionView[] {
  const incident = knowledge.incidents.get(id);
  if (incident?.resolvedAtMs !== null) return [];
  const decisions = currentDecisions(knowledge, id);
  const isPlanned = incident.state !== 'open' && incident.state !== 'abstained';
  const live = decisions.filter((decision) => isLive(decision) && (isPlanned || decision.approval !== null));
  const { options = [], atMs = 0 } = knowledge.options.get(id) ?? {};
  const ended = decisions.filter(({ outcome }) => outcome !== null && outcome.atMs > atMs);
  const taken = new Set([...live, ...ended].map(({ plan }) => optionKeyOf(plan)));
  return [
    ...live.flatMap((decision) => {
      const { plan, verdict } = decision;
      const droppedBecause = verdict && verdict.mode !== 'observe' && isDecisionBlocked(decision) ? verdict.why : null;
      return viewOf({ ...plan, why: plan.move?.why ?? plan.summary, droppedBecause }, decision);
    }),
    ...options.filter((option) => !taken.has(optionKeyOf(option))).flatMap((option) => viewOf(option)),
  ].sort((a, b) => Number(a.droppedBecause !== null) - Number(b.droppedBecause !== null));
}

export const optionText = ({ title, risk, why, droppedBecause }: OptionView): string =>
  droppedBecause === null ? t`${title} (risk ${term(risk)}): ${why}` : t`not offered: ${title}: ${droppedBecause}`;

/** What could be done instead of an incident's plan. If nothing can be done, what was dropped and why. */
export function otherOptionLines(knowledge: Knowledge, id: IncidentId): string[] {
  const all = optionsOf(knowledge, id);
  const open = all.filter(({ droppedBecause }) => droppedBecause === null);
  return (open.length > 0 ? open : all)
    .filter(({ decisionId }) => decisionId === null)
    .slice(0, othersMax)
    .map((option) => (option.droppedBecause === null ? t`or: ${optionText(option)}` : optionText(option)));
}
