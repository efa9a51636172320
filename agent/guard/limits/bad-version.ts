import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

/** Denies a return to a version that is known to be bad, and asks before a return to any other that was rolled back. */
export function checkBadVersion({ targets, facts }: GuardContext): GuardCheck[] {
  return targets.flatMap(({ action, sets: { version } }) => {
    const rejection = facts.rejectionOf?.(action);
    if (version === undefined || rejection === undefined) return [];
    const isBad = rejection.standing === 'bad';
    const template = isBad
      ? phrase('this brings back {0}, which {1} found to be bad; to run it anyway, deploy it yourself')
      : phrase('this brings back {0}, which {1} rolled back');
    const why = templated(template, version, rejection.decisionId);
    return failedCheck('badVersion', isBad ? 'deny' : 'ask', 'GUARD_BAD_VERSION', why);
  });
}
