import { minuteMs } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';

/** Harm that is still not counted this long after the plan may never be, so the approval is then needed after all. */
const proofMsMax = minuteMs;

/**
 * Whether a new plan asks only because the harm of a change has not been counted yet. The policy lets it run alone
 * once it is, which usually takes one or two more scrapes.
 * @param ageMs the time since the plan was made
 */
export function awaitsProof(verdict: Verdict | null, ageMs: number): boolean {
  if (verdict?.effect !== 'ask' || verdict.mode === 'propose' || verdict.mode === 'observe') return false;
  const unmet = verdict.evidence?.conditions.filter(({ holds }) => !holds) ?? [];
  const objections = verdict.checks.filter(({ ok, name }) => !ok && name !== 'evidence' && !name.startsWith('rule.'));
  return (
    ageMs < proofMsMax &&
    objections.length === 0 &&
    unmet.length === 1 &&
    ['bad-after', 'harm'].includes(unmet[0]!.name)
  );
}
