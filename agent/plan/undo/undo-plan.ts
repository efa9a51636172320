import type { ActionSpec } from '../../../model/actions.ts';
import { changeHeading, shownFieldsOf } from '../../../model/changes/change-lines.ts';
import { describedPartOf, type RecordedChange } from '../../../model/changes/recorded-change.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';

export const undoPlaybook = 'undo-change-set';

/** So many fields are named in the summary. The card has the whole diff. */
const fieldsNamedMax = 3;

/** What every plan that undoes recorded changes has, whoever asked for it. */
export function undoPlanParts(given: readonly RecordedChange[]) {
  const changes = inOrderOfUndo(given);
  return {
    steps: changes.map(stepOf),
    undoes: changes.map(describedPartOf),
    summary: summaryOf(changes),
    checks: [],
    // A caller in a crash loop is retried up to 5 min later. Without a probe, a container is ready until it crashes.
    verification: {
      afterMs: 5 * secondMs,
      withinMs: 8 * minuteMs,
      expect: ['change.undone(target)'],
      steadyMs: 30 * secondMs,
    },
    cooldownMs: 10 * minuteMs,
    backOffMs: 10 * secondMs,
    risk: 'high',
  } satisfies Partial<Plan>;
}

/** A plan names each target once. What workloads read is restored before them. */
function inOrderOfUndo(changes: readonly RecordedChange[]): RecordedChange[] {
  const firstOfEach = [...Map.groupBy(changes, ({ entity }) => entityKey(entity)).values()].flatMap((own) =>
    own.slice(0, 1),
  );
  const isWorkload = ({ entity }: RecordedChange) => Number(entity.kind === 'workload');
  return firstOfEach.sort((a, b) => isWorkload(a) - isWorkload(b) || b.atMs - a.atMs || (a.id < b.id ? -1 : 1));
}

function stepOf({ id, entity, undo }: RecordedChange, index: number): PlanStep {
  const params = {
    changeId: id,
    restore: 'before',
    rollouts: undo?.rolledIds.length ?? 0,
    scope: 'change-set',
  } as const;
  return {
    id: `undo-${index + 1}`,
    action: { name: 'change.revert', target: entity, params } satisfies ActionSpec,
    timeoutMs: 5 * minuteMs,
    predict: null,
    undo: null,
    undoReason: templated(phrase('to have the change back later, apply it again')),
  };
}

function summaryOf(changes: readonly RecordedChange[]): Statement {
  const [first, ...others] = changes;
  const fields = changes.flatMap(shownFieldsOf).slice(0, fieldsNamedMax);
  const rolledIds = [...new Set(changes.flatMap(({ undo }) => undo?.rolledIds ?? []))];
  return statement('each', {
    all: [
      ...(first ? [templated(phrase('Undo this change: {0}'), changeHeading(first))] : []),
      ...(others.length > 0 ? [templated(phrase('and {0} more of the same change set'), others.length)] : []),
      ...fields.map(({ path, before, after }) => statement('restores-field', { path, from: after, to: before })),
      ...(rolledIds.length === 0 ? [] : [statement('restarts-readers', { workloads: rolledIds })]),
    ],
  });
}
