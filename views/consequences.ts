import { t } from '../model/messages/language.ts';
import { isStateAfterCheck } from '../model/plans/state-after.ts';

/** What the guard predicts that a plan leaves behind: stranded instances, data, references, and what jobs resume from. */
export function consequencesOf<Why>(
  verdict: { readonly checks: readonly { readonly name: string; readonly why: Why }[] } | null,
  plan?: { readonly steps: readonly { readonly action: { readonly name: string } }[] },
): Why[] {
  // A patch shows these with its diff.
  const isPatch = plan?.steps.some(({ action }) => action.name === 'resource.patch');
  const shown = isPatch ? ['stateAfter.findings', 'stateAfter.readers'] : [];
  return (
    verdict?.checks.filter((check) => isStateAfterCheck(check) && !shown.includes(check.name)).map(({ why }) => why) ??
    []
  );
}

const briefMax = 4;

/** For a dialog or a chat message, whose size is limited. */
export function briefConsequences(decisionId: string, all: readonly string[] = []): readonly string[] {
  if (all.length <= briefMax + 1) return all;
  return [...all.slice(0, briefMax), t`${all.length - briefMax} more consequences: homeostat why ${decisionId}`];
}
