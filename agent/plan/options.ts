import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { optionKeyOf, type PlanOption } from '../../model/plans/moves.ts';
import { type Statement, templated } from '../../model/statement.ts';
import type { StepLog } from '../step-log.ts';
import type { Candidate } from './candidate.ts';
import { covers } from './plan-effects.ts';
import type { IncidentPlanning } from './planner-state.ts';
import type { PlanDraft } from './playbooks/bind-playbook.ts';
import { lastingDenialOf } from './ranking/readiness.ts';
import type { Situation } from './situation.ts';
import { reasonFor } from './sources/evidence.ts';
import type { Dropped } from './vetoes/veto-table.ts';

const optionsMax = { open: 3, dropped: 5 };
/** Asking the guard about every option is too slow for each tick, and a flapping option must not fill the journal. */
const reviewEveryMs = 15_000;

interface Considered {
  readonly ranked: readonly Candidate[];
  readonly dropped: readonly Dropped[];
  readonly refused?: ReadonlyMap<string, 'rejected' | 'expired'>;
}

const optionOf = (draft: PlanDraft, droppedBecause: Statement | null): PlanOption => ({
  steps: draft.steps.map(({ action, undo }) => ({ action, undo })),
  risk: draft.risk,
  why: reasonFor(draft),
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
  { agent, nowMs }: Situation,
  log: StepLog,
  planning: IncidentPlanning,
  { ranked, dropped, refused }: Considered,
): void {
  const { incidentId, current, optionsReviewed } = planning;
  const known = agent.knowledge.options.get(incidentId);
  const changes = ranked.filter(({ plan }) => !isPageOnlyPlan(plan)).slice(0, optionsMax.open + optionsMax.dropped);
  const rejected = changes.filter(({ plan }) => refused?.get(plan.planHash) === 'rejected');
  const closed = [
    // What is on offer with other evidence was not dropped.
    ...dropped.filter(({ draft }) => !isPageOnlyPlan(draft) && !changes.some(({ plan }) => covers(plan, draft))),
    ...rejected.map(({ draft }) => ({ draft, why: templated(phrase('an approver has rejected it')) })),
  ];
  const isPlain =
    changes.length === 0 ||
    (changes.length === 1 && (planning.pending !== null || changes[0]?.plan.decisionId === current));
  if (known === undefined && isPlain && closed.length === 0) return;
  if (optionsReviewed.current === current && Math.abs(nowMs - optionsReviewed.atMs) < reviewEveryMs) return;
  planning.optionsReviewed = { current, atMs: nowMs };
  const all = [
    ...changes
      .filter((change) => !rejected.includes(change))
      .map((change) => optionOf(change.plan, lastingDenialOf(change))),
    ...closed.map(({ draft, why }) => optionOf(draft, why)),
  ];
  const distinct = [...Map.groupBy(all, optionKeyOf).values()].flatMap((same) => same.slice(0, 1));
  const options = [
    ...distinct.filter(({ droppedBecause }) => droppedBecause === null).slice(0, optionsMax.open),
    ...distinct.filter(({ droppedBecause }) => droppedBecause !== null).slice(0, optionsMax.dropped),
  ];
  if (fingerprintOf(options) !== fingerprintOf(known?.options ?? []))
    log.note({ type: 'options', incidentId, atMs: nowMs, options });
}
