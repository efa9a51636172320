import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { Config } from '../config/config.ts';
import { systemTime } from '../daemon/system-clock.ts';
import type { Investigations } from '../investigate/investigations.ts';
import { JournalError } from '../stores/journal-error.ts';
import type { CliIo } from './io.ts';
import { journalCliError, withJournalFile } from './journal.ts';

/**
 * Runs the investigator on the state directory's files, without a daemon. Its modules are imported lazily because
 * daemon queries do not need them.
 */
export async function withLocalInvestigator<Result>(
  io: CliIo,
  config: Config,
  work: (investigations: Investigations, knowledge: Knowledge) => Result | Promise<Result>,
): Promise<Result> {
  const { readKnowledgeFromStateDir } = await import('../stores/journal-file.ts');
  const { Investigations } = await import('../investigate/investigations.ts');
  const { investigationOptions } = await import('../investigate/investigation-options.ts');
  const { journalQueryContext } = await import('../views/query/query-context.ts');
  const knowledge = withJournalFile(config, readKnowledgeFromStateDir);
  const investigations = new Investigations(
    { queryContext: () => journalQueryContext(knowledge, io.nowMs()), describe: async () => [] },
    { ...investigationOptions(config, [], systemTime), onProblem: io.log },
  );
  try {
    return await work(investigations, knowledge);
  } catch (error) {
    throw error instanceof JournalError ? journalCliError(config, error) : error;
  } finally {
    await investigations.close();
  }
}
