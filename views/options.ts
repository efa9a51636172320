import { isDecisionBlocked } from '../agent/knowledge/blocks.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { ActionSpec, RiskClass } from '../model/actions.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { isPageOnlyPlan } from '../model/plan.ts';
import { optionKeyOf, type PlanOption } from '../model/plans/moves.ts';
import { proposalStepsMax } from '../model/plans/proposal.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import { entityDisplayName } from '../model/text.ts';
import { currentDecisions } from './current-decisions.ts';
import { proposedStepText } from './proposal-steps.ts';
import { sharedNamePrefix, withOwnNames } from './situation/own-names.ts';
import type { SituationSources } from './situation/sources.ts';
import { planTitle } from './situation/titles.ts';
import type { NextStep } from './situation/types.ts';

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
  /** How to ask for it. Absent if it was dropped, or is a decision. */
  readonly command?: string;
}

const othersMax = 2;

function viewOf(id: IncidentId, option: PlanOption, decision?: Decision): OptionView[] {
  const { steps, risk, why, droppedBecause } = option;
  return steps.slice(0, 1).map(({ action }) =>
    renderForDisplay({
      action: action.name,
      target: entityDisplayName(action.target),
      title: planTitle(decision?.plan ?? { steps }),
      risk,
      why,
      droppedBecause,
      decisionId: decision?.id ?? null,
      ...(!decision && droppedBecause === null && { command: commandOf(id, option) }),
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
      return viewOf(id, { ...plan, why: plan.move?.why ?? plan.summary, droppedBecause }, decision);
    }),
    ...options.filter((option) => !taken.has(optionKeyOf(option))).flatMap((option) => viewOf(id, option)),
  ].sort((a, b) => Number(a.droppedBecause !== null) - Number(b.droppedBecause !== null));
}

export const optionText = ({ title, risk, why, droppedBecause }: OptionView): string =>
  droppedBecause === null ? t`${title} (risk ${term(risk)}): ${why}` : t`not offered: ${title}: ${droppedBecause}`;

/** What could be done instead of an incident's plan. If nothing can be done, what was dropped and why. */
export function otherOptionsOf(
  sources: SituationSources,
  id: IncidentId,
): Pick<NextStep, 'otherOptions' | 'otherCommands'> {
  const { knowledge, mayUse } = sources;
  const prefix = sharedNamePrefix(sources);
  const all = optionsOf(knowledge, id).map((option) => ({ ...option, title: withOwnNames(option.title, prefix) }));
  const open = all.filter(({ droppedBecause }) => droppedBecause === null);
  const others = (open.length > 0 ? open : all).filter(({ decisionId }) => decisionId === null).slice(0, othersMax);
  if (others.length === 0) return {};
  if (open.length === 0) return { otherOptions: others.map(optionText) };
  return {
    otherOptions: others.map((option) => t`or: ${optionText(option)}`),
    otherCommands: others.map(({ command }) => (command && mayUse?.(command) !== false ? command : null)),
  };
}

/** Where a step cannot be typed exactly, the command lists what can be proposed. */
function commandOf(id: IncidentId, { steps }: PlanOption): string {
  if (steps.some(({ action }) => action.name === 'change.revert')) return 'homeostat change ls';
  return proposeCommandOf(id, steps) ?? `homeostat plan moves ${id}`;
}

function proposeCommandOf(id: IncidentId, steps: PlanOption['steps']): string | null {
  const typed = steps.flatMap(({ action }) => typedStep(action) ?? []);
  return typed.length < steps.length || typed.length > proposalStepsMax
    ? null
    : `homeostat plan propose ${shellQuote([id, ...typed.flatMap((step) => ['--step', step])])}`;
}

function typedStep({ name, target, params }: ActionSpec): string | null {
  const step = (value: string | null) => proposedStepText({ action: name, target: target.id, value });
  if (name === 'workload.scale') return step(String(params.to));
  const takesNoValue = ['instance.restart', 'workload.restart', 'workload.rollback'].includes(name);
  return takesNoValue || Object.keys(params).length === 0 ? step(null) : null;
}
