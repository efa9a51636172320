import { phrase } from '../../model/messages/language.ts';
import { runsInTurn } from '../../model/plan.ts';
import { isWrittenPlan } from '../../model/plans/written-steps.ts';
import { statement, templated } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { passedCheck } from './check.ts';
import { buildGuardContext, type GuardContext } from './guard-input.ts';
import type { Limit } from './limit-table.ts';
import { judgeAsWritten } from './limits/written-repairs.ts';
import { limitWaivers, type Waiver } from './waivers.ts';

/** Checks those of the limits that bind the plan. */
export function checkLimits(limits: readonly Limit[], context: GuardContext): GuardCheck[] {
  const kind = context.purpose === 'undo' ? 'undo' : context.plan.kind;
  // No limit would bind a kind that a newer release has stored.
  if (!limits.some(({ binds }) => binds.includes(kind))) throw new Error(`unknown kind of plan: ${kind}`);
  const checks: GuardCheck[] = [];
  for (const limit of limits) {
    if (!limit.binds.includes(kind)) continue;
    const result = limit.check(context);
    for (const check of 'ok' in result ? [result] : result)
      checks.push(
        check.ok ? check : judgeAsWritten(limit, waive(limit, judgeInTurn(limit, check, context), context), context),
      );
  }
  return checks;
}

/** If each step of a plan that runs in turn holds the limit, the plan asks. It does not run alone, because ready does not mean working. */
function judgeInTurn(limit: Limit, failed: GuardCheck, context: GuardContext): GuardCheck {
  const { plan, actions, purpose } = context;
  const isInTurn = isWrittenPlan(plan) ? plan.steps.length > 1 : plan.inTurn && runsInTurn(plan);
  if (!limit.inTurn || purpose !== 'apply' || !isInTurn) return failed;
  const ofSteps = plan.steps
    .filter(({ action }) => actions.includes(action))
    .flatMap((step) => limit.check(buildGuardContext({ ...context, plan: { ...plan, steps: [step] } })));
  const first = ofSteps.find(({ ok }) => !ok) ?? ofSteps[0];
  if (first === undefined || failed.effect === 'ask' || ofSteps.some(({ effect }) => effect === 'deny')) return failed;
  const template = phrase('{0} steps run in turn, each once the previous target is ready: {1}');
  return { ...failed, effect: 'ask', retryAfterMs: null, why: templated(template, plan.steps.length, first.why) };
}

/** Turns a failed check into a passed one if an operator has overridden its limit, or a waiver applies. */
function waive({ override, waivers = [] }: Limit, check: GuardCheck, context: GuardContext): GuardCheck {
  const { name, why } = check;
  const lifted = override && context.facts.lifted?.get(override);
  if (lifted) return passedCheck(name, statement('lifted-by', { why, person: lifted.by, untilMs: lifted.untilMs }));
  const waiver = waivers
    .map((one): Waiver => limitWaivers[one])
    .find(({ kinds, applies }) => kinds.includes(context.plan.kind) && applies(context, check));
  return waiver === undefined ? check : passedCheck(name, statement(waiver.code, { why }));
}
