import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import type { PlanOption } from '../../model/plans/moves.ts';
import type { AgentRecord } from '../../model/record.ts';
import { isVerdictDueToApproval, type Verdict } from '../../model/verdict.ts';

export interface DecisionCase {
  /** A path such as `scenario/ask/bad-deploy`. */
  readonly name: string;
  /** The first row says what really happened, by the stack's or the simulator's own account. */
  play(): string[] | Promise<string[]>;
}

function stepsText({ steps }: Pick<PlanOption, 'steps'>): string {
  const texts = [...Map.groupBy(steps, ({ action }) => action.name)].map(([name, alike]) => {
    const targets = alike.map(({ action }) =>
      action.name === 'workload.scale' ? `${action.target.id}=${action.params.to}` : action.target.id,
    );
    return `${name} ${targets.join(',')}`;
  });
  return texts.join(' + ');
}

const offerText = (plan: Plan): string =>
  isPageOnlyPlan(plan) ? `page (${plan.playbook})` : `${stepsText(plan)} (${plan.move?.source ?? plan.playbook})`;

function verdictText(verdict: Verdict): string {
  if (isVerdictDueToApproval(verdict)) return 'approved';
  return verdict.effect === 'deny' ? `deny ${verdict.rule}` : verdict.effect;
}

/** One row for each plan, with its verdicts and outcome, and for each new culprit, runner-up and page. */
export function decisionRows(records: readonly AgentRecord[], fromMs: number): string[] {
  const secondsAt = (atMs: number) => `${Math.round((atMs - fromMs) / 1_000)}s`;
  const rows = new Map<string, { readonly text: string; readonly events: Map<string, number> }>();
  const add = (atMs: number, text: string, key = text) => {
    if (!rows.has(key)) rows.set(key, { text: `${secondsAt(atMs).padStart(6)} ${text}`, events: new Map() });
  };
  const extend = ({ decisionId, atMs }: Pick<Plan, 'decisionId' | 'atMs'>, event: string) => {
    const events = rows.get(decisionId)?.events;
    if (events?.has(event) === false) events.set(event, atMs);
  };
  for (const record of records) {
    if (record.type === 'plan') add(record.atMs, `offer   ${offerText(record)}`, record.decisionId);
    if (record.type === 'verdict') extend(record, verdictText(record));
    if (record.type === 'verdict' && record.wouldRunAlone) extend(record, 'would run alone');
    if (record.type === 'outcome') extend(record, record.result);
    if (record.type === 'notification' && record.kind === 'page')
      add(record.atMs, `paged   SEV${record.note.severity}`);
    if (record.type === 'diagnosis')
      for (const { kind, entity } of record.causes.slice(0, 1)) add(record.atMs, `culprit ${entity.id} (${kind})`);
    if (record.type === 'options')
      for (const option of record.options.filter(({ droppedBecause }) => droppedBecause === null).slice(1, 2))
        add(record.atMs, `next    ${stepsText(option)}`);
  }
  return [...rows.values()].map(({ text, events }) =>
    [text, ...[...events].map(([event, atMs]) => `${event} ${secondsAt(atMs)}`)].join(' | '),
  );
}
