import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The folders in which the agent has saved a replaced journal, or `store restore` has set a damaged one aside. */
const copyName = /^(?:rescued-\d+|damaged-[A-Za-z\d]{6})$/;

/** The copies of the journal in a state directory. Their rows cannot be erased one by one, so they are removed whole. */
export const journalCopiesIn = (stateDir: string): string[] =>
  (existsSync(stateDir) ? readdirSync(stateDir) : []).flatMap((name) =>
    copyName.test(name) ? join(stateDir, name) : [],
  );

export const removeJournalCopy = (folder: string): void => rmSync(folder, { recursive: true, force: true });

/** Removes the copies whose every row is older than `beforeMs`. */
export function removeJournalCopiesBefore(stateDir: string, beforeMs: number): void {
  for (const folder of journalCopiesIn(stateDir)) if (statSync(folder).mtimeMs < beforeMs) removeJournalCopy(folder);
}
