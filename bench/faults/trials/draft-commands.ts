import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { acceptedCommands, listCommands } from '../../../config/commands/acceptance.ts';
import { commandKinds } from '../../../config/commands/schema.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Trial } from './catalogue.ts';
import { startInTurn } from './schedule.ts';
import { installDraft, reviewDraft, storeDraft, storedDraftOf } from './stored-commands.ts';
import { homeostatOf, initAgent, type PlayOptions } from './with-agent.ts';

/** Long enough for the rarest kind of work to show in the logs. */
const warmUpMs = minuteMs;

/**
 * Has the model draft a healthy stack's commands, reviews them, and stores the result. A stored draft is not drafted
 * again, but only reviewed, as is needed after its answers have changed.
 */
export async function draftStackCommands({ stack, truth, ...trial }: Trial, options: PlayOptions) {
  await using run = await startInTurn({ ...trial, stack, truth: { ...truth, faults: [] } }, options.signal);
  await run.watch(Date.now() + warmUpMs);
  const folder = await initAgent(run, options);
  const homeostat = homeostatOf(run);
  if (existsSync(storedDraftOf(stack))) installDraft(run.stage, folder);
  else {
    console.error(await homeostat('review', '--config', join(folder, 'homeostat.yaml'), '--list', '--draft'));
    // The model's work must not be lost if the review fails.
    storeDraft(run.stage, folder);
  }
  await reviewDraft(run.stage, folder, homeostat);
  console.error(readFileSync(join(folder, 'review.txt'), 'utf8'));
  const commands = storeDraft(run.stage, folder);
  const accepted = acceptedCommands(commands);
  return {
    ...Object.fromEntries(commandKinds.map((kind) => [kind, accepted[kind].length])),
    leftOut: listCommands(commands).length - listCommands(accepted).length,
    file: storedDraftOf(stack),
  };
}
