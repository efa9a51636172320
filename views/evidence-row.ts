import { t } from '../model/messages/language.ts';
import type { Rendered } from '../model/messages/render.ts';
import type { Verdict } from '../model/verdict.ts';

export interface EvidenceRow {
  /** Whether the fault is proven, or the plan is a bounded trial. */
  readonly state: string;
  /** The names of the conditions that hold. Their measurements are among the card's passed checks. */
  readonly met: string;
  /** Each condition that does not hold, with its measurement. */
  readonly unmet: readonly string[];
}

/** A plan's row of the guard's table, in a few lines; null if the verdict has none. */
export function evidenceRowOf({ evidence, wouldRunAlone }: Rendered<Verdict>): EvidenceRow | null {
  if (evidence === undefined) return null;
  const { kind, conditions, isPrevention } = evidence;
  const unmet = conditions
    .filter(({ holds }) => !holds)
    .map(({ name, why, isUnobserved }) => (isUnobserved ? t`${name} (not observed): ${why}` : `${name}: ${why}`));
  const ofProof = unmet.length === 0 ? t`${kind} is proven` : t`${kind} is not proven`;
  const ofTrial =
    unmet.length === 0 ? t`none is needed for a bounded trial` : t`none, and it is no bounded trial either`;
  const ofPrevention =
    unmet.length === 0 ? t`it prevents a predicted failure` : t`it may not prevent the failure alone`;
  const state = isPrevention ? ofPrevention : kind === 'trial' ? ofTrial : ofProof;
  return {
    state: wouldRunAlone ? t`${state}; ${wouldRunAlone.preset} would have run this alone` : state,
    met: conditions.flatMap(({ name, holds }) => (holds ? name : [])).join(', '),
    unmet,
  };
}

/** The conditions of the row that hold, and then the guard's other checks that passed. */
export const passedChecksOf = <Why>({ evidence, checks }: CheckedVerdict<Why>): NamedCheck<Why>[] => [
  ...(evidence?.conditions.filter(({ holds }) => holds) ?? []),
  ...checks.filter(({ ok }) => ok),
];

interface NamedCheck<Why> {
  readonly name: string;
  readonly why: Why;
}

/** A verdict as it is stored, or as it is rendered. */
interface CheckedVerdict<Why> {
  readonly evidence?: { readonly conditions: readonly (NamedCheck<Why> & { readonly holds: boolean })[] };
  readonly checks: readonly (NamedCheck<Why> & { readonly ok: boolean })[];
}
