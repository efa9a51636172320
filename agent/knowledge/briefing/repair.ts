import { settingsOf } from '../../../model/actions.ts';
import { shownFieldsOf } from '../../../model/changes/change-lines.ts';
import type { FieldChange } from '../../../model/conditions/condition.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { diffLines, diffTooLong, patchLines } from '../../../model/patches/patch-lines.ts';
import { patchReviewOf } from '../../../model/patches/patch-review.ts';
import type { Plan } from '../../../model/plan.ts';
import { planTitleOf, someNamesOf } from '../../../model/plans/plan-title.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, templated, verbatimStatement } from '../../../model/statement.ts';
import { percentText } from '../../../model/text.ts';
import type { GuardCheck, Verdict } from '../../../model/verdict.ts';
import type { Decision, Knowledge } from '../knowledge.ts';
import { partsOf } from '../storms.ts';
import { fieldLines } from './changes.ts';
import { isDangerCheck } from './dangers.ts';
import { distinctLines } from './plain-words.ts';
import { writtenLinesOf } from './written-lines.ts';
import { writtenPageLines } from './written-page.ts';

export interface RepairSummary {
  /** Such as `Undo the change of DATABASE_URL in web`. */
  readonly title: Statement;
  /** Why this plan was chosen, where no playbook or change stands behind it. */
  readonly basis: Statement | null;
  /** What it writes, from the present values to the new ones. */
  readonly diff: readonly Statement[];
  /** For a page: the text that the model wrote, with its warnings. Empty for any other plan. */
  readonly written: readonly Statement[];
  readonly downtime: readonly Statement[];
  /** The one reason for asking. Null unless the plan asks. */
  readonly reason: Statement | null;
  /** The other checks that ask and the other unmet conditions. None of them is a danger or repeats the reason. */
  readonly otherReasons: readonly Statement[];
}

export function summarizeRepair(
  { inventory, knowledge }: { readonly inventory?: Inventory | null; readonly knowledge?: Knowledge },
  { plan, verdict, approval }: Decision,
  dangers: readonly Statement[],
): RepairSummary {
  const asks = verdict !== null && (verdict.effect === 'ask' || approval?.state === 'requested');
  const parts = plan.parts && knowledge ? partsOf(knowledge, plan) : [{ verdict }];
  const downtime = downtimeOf(
    plan,
    parts.flatMap((part) => part.verdict?.checks ?? []),
  );
  const [reason = null, ...others] = asks ? reasonsToAsk(verdict, dangers.length > 0) : [];
  return {
    title: planTitleOf(plan),
    basis: isWrittenPlan(plan) ? null : (plan.move?.why ?? (plan.proposal ? plan.summary : null)),
    diff: plan.parts ? [plan.summary] : diffOf(plan, inventory),
    written: writtenPageLines(writtenLinesOf({ inventory }, { plan, verdict, approval }), plan),
    downtime,
    reason,
    otherReasons: distinctLines(others, [...dangers, ...downtime]),
  };
}

/** Pagers cut long texts. A patch is shown whole or not at all, because a long value could hide the rest. */
const patchCharsMax = 600;

function diffOf(plan: Plan, inventory: Inventory | null | undefined): Statement[] {
  const review = patchReviewOf(plan);
  if (review !== null)
    return [...diffLines(review.diff), ...review.readers].join('').length > patchCharsMax
      ? [diffTooLong(plan.decisionId)]
      : patchLines(review).map((line) => (typeof line === 'string' ? verbatimStatement(line) : line));
  const reversed = ({ path, before, after }: FieldChange) => ({ path, before: after, after: before });
  if (plan.undoes) return fieldLines(plan.undoes.flatMap(shownFieldsOf).map(reversed));
  return fieldLines(
    plan.steps.flatMap(({ action, undo }) => {
      const { version } = settingsOf(action);
      const rollbacks = inventory?.workloads.find(({ id }) => id === action.target.id)?.rollbacks;
      if (version !== undefined)
        return rollbacks?.find(({ toVersion }) => toVersion === version)?.fields.map(reversed) ?? [];
      if (action.name !== 'workload.set-resources') return [];
      const before = undo?.name === action.name ? undo.params : undefined;
      return (['memoryBytes', 'cpuCores'] as const).flatMap((key) => {
        const [from, to] = [before?.[key]?.toString() ?? null, action.params[key]?.toString() ?? null];
        return to === null || to === from ? [] : { path: limitPaths[key], before: from, after: to };
      });
    }),
  );
}

const limitPaths = { memoryBytes: 'limits.memory', cpuCores: 'limits.cpu' };

function downtimeOf({ steps, blastRadius, inTurn }: Plan, checks: readonly GuardCheck[]): Statement[] {
  const outages = checks.filter(({ name }) => name === 'stateAfter.downtime');
  if (outages.length > 0) return distinctLines(outages.map(({ why }) => why));
  // Nobody knows what a command interrupts.
  if (steps.some(({ action }) => action.name === 'command.run')) return [];
  const { instances, healthyInstances, capacityRatio } = blastRadius;
  // Killing a job or shedding load takes no instance away, and is far from harmless.
  if (instances.length === 0) return [];
  if (healthyInstances.length === 0) return [templated(phrase('none, because it stops no healthy instance'))];
  if (steps.every(({ action }) => settingsOf(action).replicas !== undefined))
    return [templated(phrase('it removes {0} of the replicas'), instances.length)];
  const names = someNamesOf(healthyInstances);
  if (capacityRatio === 0)
    return [templated(phrase('none expected; it replaces {0} without taking capacity away'), names)];
  return inTurn
    ? [templated(phrase('it interrupts {0}, one at a time'), names)]
    : [templated(phrase('it interrupts {0} ({1} of the capacity)'), names, percentText(capacityRatio))];
}

/** The presets give this as the reason of every rule that asks. */
const presetReason = /^An operator approves (this|every) change\.$/;

/** Every reason for asking, the most telling first: a lack of proof, a rule of the policy, then the other checks. */
function reasonsToAsk({ checks, evidence, why }: Verdict, hasDanger: boolean): Statement[] {
  const asking = checks.filter(({ ok, effect }) => !ok && effect === 'ask');
  const rules = asking.filter(({ name }) => name.startsWith('rule.'));
  const unmet =
    evidence?.conditions.filter(({ holds, danger }) => !holds && !danger).map((condition) => condition.why) ?? [];
  const others = asking.filter((check) => !rules.includes(check) && !isDangerCheck(check)).map((check) => check.why);
  // The guard wraps the reason of a rule that would not ask if the cause were proven.
  const needsProof = rules.some((rule) => rule.why.code === 'templated');
  const dangerReason = templated(phrase('needed because of the danger above'));
  const policy = rules.filter((rule) => rule.why.code !== 'templated').map(describeRule);
  if (needsProof) {
    const [first, ...rest] = unmet;
    const lead =
      hasDanger || !first
        ? [dangerReason, ...unmet]
        : [templated(phrase('needed because the agent acts alone only on proof, and {0}'), first), ...rest];
    return [...lead, ...policy, ...others];
  }
  const all = [...policy, ...(policy.length === 0 && hasDanger ? [dangerReason] : []), ...others];
  return [...(all.length > 0 ? all : [why]), ...unmet];
}

function describeRule({ name, why }: GuardCheck): Statement {
  const id = name.slice('rule.'.length);
  return why.code === 'quoted' && presetReason.test(String(why.values.text))
    ? templated(phrase('your policy requires it for this kind of change (rule {0})'), id)
    : templated(phrase('your policy requires it (rule {0}): {1}'), id, why);
}
