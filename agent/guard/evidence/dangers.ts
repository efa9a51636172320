import type { Verdict } from '../../../model/verdict.ts';
import type { GuardInput } from '../guard-input.ts';

/**
 * Adds to a verdict what the guard has seen that could make the plan harmful, such as a migration. An approver must know
 * that under every policy, so a plan that asks is measured even if no rule reads its evidence. The effect never changes.
 */
export function withDangers({ facts }: Pick<GuardInput, 'facts'>, verdict: Verdict): Verdict {
  if (verdict.effect === 'auto') return verdict;
  const evidence = verdict.evidence ?? (verdict.effect === 'ask' ? facts.evidence?.() : undefined);
  const measured = evidence?.conditions.flatMap(({ danger }) => danger ?? []) ?? [];
  const dangers = facts.modelRisk ? [...measured, facts.modelRisk] : measured;
  return dangers.length === 0 ? verdict : { ...verdict, dangers };
}

/** The figures in a danger's text change often, so only the number of dangers is compared. */
export const hasNewDanger = (last: Verdict, verdict: Verdict): boolean =>
  (verdict.dangers?.length ?? 0) > (last.dangers?.length ?? 0);
