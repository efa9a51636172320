import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import { optionKeyOf, type PlanOption } from '../../model/plans/moves.ts';
import type { Statement } from '../../model/statement.ts';
import type { StepLog } from '../step-log.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import type { IncidentPlanning } from './planner-state.ts';
import type { PlanDraft } from './playbooks/bind-playbook.ts';
import { lastingDenialOf } from './ranking/ready-first.ts';

const optionsMax = { open: 3, dropped: 5 };
/** Asking the guard about every option is too slow for each tick, and a flapping option must not fill the journal. */
const reviewEveryMs = 15_000;

/** The candidates that one planning pass has dropped, each with its reason. */
export class Dropped {
  readonly all: { readonly draft: PlanDraft; readonly why: Statement }[] = [];

  add(draft: PlanDraft, why: Statement): void {
    if (!isPageOnlyPlan(draft)) this.all.push({ draft, why });
  }

  /** Returns `kept`, and notes the others. */
  keep<Draft extends PlanDraft>(given: readonly Draft[], kept: readonly PlanDraft[], why: Statement): readonly Draft[] {
    for (const draft of given) if (!kept.includes(draft)) this.add(draft, why);
    return given.filter((draft) => kept.includes(draft));
  }
}

const optionOf = ({ steps, risk, move, summary }: PlanDraft, droppedBecause: Statement | null): PlanOption => ({
  steps: steps.map(({ action, undo }) => ({ action, undo })),
  risk,
  why: move?.why ?? summary,
  droppedBecause,
});

/** Leaves out measured values, which change all the time. */
const fingerprintOf = (options: readonly PlanOption[]): string =>
  options
    .map(({ steps, droppedBecause: why }) => [
      optionKeyOf({ steps }),
      why?.code === 'templated' ? why.values.template : why?.code,
    ])
    .join();

/** Journals an incident's options when they have changed. */
export function recordOptions(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  { ranked, dropped }: { readonly ranked: readonly Plan[]; readonly dropped: Dropped },
  nowMs: number,
): void {
  const { incidentId, current, optionsReviewed } = planning;
  const known = agent.knowledge.options.get(incidentId);
  const changes = ranked.filter((plan) => !isPageOnlyPlan(plan)).slice(0, optionsMax.open + optionsMax.dropped);
  const isPlain =
    changes.length === 0 || (changes.length === 1 && (planning.pending !== null || changes[0]?.decisionId === current));
  if (known === undefined && isPlain && dropped.all.length === 0) return;
  if (optionsReviewed.current === current && Math.abs(nowMs - optionsReviewed.atMs) < reviewEveryMs) return;
  planning.optionsReviewed = { current, atMs: nowMs };
  const isKept = (plan: Plan) => !dropped.all.some(({ draft }) => draft === plan);
  const all = [
    ...changes.filter(isKept).map((plan) => optionOf(plan, lastingDenialOf(agent, plan, nowMs))),
    ...dropped.all.map(({ draft, why }) => optionOf(draft, why)),
  ];
  const distinct = [...Map.groupBy(all, optionKeyOf).values()].flatMap((same) => same.slice(0, 1));
  const options = [
    ...distinct.filter(({ droppedBecause }) => droppedBecause === null).slice(0, optionsMax.open),
    ...distinct.filter(({ droppedBecause }) => droppedBecause !== null).slice(0, optionsMax.dropped),
  ];
  if (fingerprintOf(options) !== fingerprintOf(known?.options ?? []))
    log.note({ type: 'options', incidentId, atMs: nowMs, options });
}
