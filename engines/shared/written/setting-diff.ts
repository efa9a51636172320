import { phrase } from '../../../model/messages/language.ts';
import { settingDiffLinesMax } from '../../../model/plans/written-repair.ts';
import { whyNotFaithful } from '../../../model/refusals/shown-text.ts';
import { refusalOfHiddenText } from '../../../model/refusals/written-text.ts';
import { RefusedStepError, refusedStep } from './refused-step.ts';

const contextLines = 2;
/** The front ends cut longer texts. */
const lineCharsMax = 1_500;

const problems = {
  same: phrase('The setting already has this value. Look for another cause'),
  long: phrase('The diff is too long: at most {0} lines of {1} characters may change. Change less at once'),
};

/** Many configuration files are aligned with tabs. */
const whyNotShownInDiff = (line: string) => whyNotFaithful(line.replaceAll('\t', ' '));

/**
 * The lines that differ, between as much context as fits.
 * @param real the same lines without redaction, if a line can change in its masked part alone
 * @throws if a person could not read all of them
 */
export function settingDiff(before: readonly string[], after: readonly string[], real = { before, after }): string[] {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && real.before[head] === real.after[head]) head += 1;
  while (head + tail < shorter && real.before.at(-1 - tail) === real.after.at(-1 - tail)) tail += 1;
  const changed = [
    ...before.slice(head, before.length - tail).map((line) => `-${line}`),
    ...after.slice(head, after.length - tail).map((line) => `+${line}`),
  ];
  if (changed.length === 0) throw refusedStep('WRITTEN_INVALID', problems.same);
  if (changed.length > settingDiffLinesMax || changed.some((line) => line.length > lineCharsMax))
    throw refusedStep('WRITTEN_NOT_SHOWN', problems.long, settingDiffLinesMax, lineCharsMax);
  const why = changed.map(whyNotShownInDiff).find(Boolean);
  if (why) throw new RefusedStepError(refusalOfHiddenText(why));
  const room = Math.min(contextLines, Math.floor((settingDiffLinesMax - changed.length) / 2));
  const nearest = (lines: readonly string[]) => {
    const end = lines.findIndex((line) => line.length >= lineCharsMax || whyNotShownInDiff(line));
    return lines.slice(0, end < 0 ? undefined : end).map((line) => ` ${line}`);
  };
  const following = before.slice(before.length - tail, before.at(-1) === '' ? -1 : undefined);
  return [
    ...nearest(before.slice(Math.max(0, head - room), head).reverse()).reverse(),
    ...changed,
    ...nearest(following.slice(0, room)),
  ];
}

/** What a diff adds, with each key that names a host written as on a command line. */
export const addedSettingsIn = (diff: readonly string[]): string =>
  diff
    .flatMap((line) => (line.startsWith('+') ? line.slice(1) : []))
    .join('; ')
    .replace(/(?<!local)host(?:name)?["']?\s*[:=]\s*(?![\s\d])/gi, 'host=');
