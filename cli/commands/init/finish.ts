import { t } from '../../../model/messages/language.ts';
import { type CliIo, type CliOptions, exitCodes } from '../../io.ts';
import { isWaiting, listEntries } from '../review/items.ts';
import { reviewInTerminal } from '../review/review.ts';
import { ReviewSession } from '../review/session.ts';
import { ReviewEnded, Terminal } from '../review/terminal.ts';
import { type InitOutcome, nextSteps, printOutcome } from './print-outcome.ts';

/** Prints what `init` has written. After `--learn` in a terminal, it goes on into the review. The next step comes last. */
export async function finish(io: CliIo, outcome: InitOutcome, options: CliOptions): Promise<number> {
  printOutcome(io, outcome, options);
  if (io.json) return exitCodes.done;
  const session = outcome.learnt && new ReviewSession({ ...io, configFile: outcome.configFile });
  const hasDrafts = () => session !== null && listEntries(session).some(isWaiting);
  const hasOpenRoles = outcome.found?.slis.night?.roles.some(({ role }) => role === null) === true;
  const reviews = session !== null && (hasDrafts() || hasOpenRoles) && (await wantsReview(io));
  const exitCode = reviews ? await reviewInTerminal(session, false) : exitCodes.done;
  io.out(nextSteps(outcome, hasDrafts() || (hasOpenRoles && !reviews)).join('\n'));
  return exitCode;
}

/** The question keeps the table on the screen until the owner has read it. */
async function wantsReview(io: CliIo): Promise<boolean> {
  if (io.ask === null) return false;
  try {
    const answer = await new Terminal(io).ask(`${t`Review the drafts now? Nothing runs before you accept it.`} [Y/n]`);
    return !/^no?$/i.test(answer);
  } catch (error) {
    if (error instanceof ReviewEnded) return false;
    throw error;
  }
}
