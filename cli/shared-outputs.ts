import type { Config } from '../config/config.ts';
import type { Knowledge } from '../stores/journal-file.ts';
import { restoreSharedOutputs } from '../stores/postgres/models.ts';
import { withDatabase } from './database.ts';
import type { CliIo } from './io.ts';

/** Adds the forecasts and model cards that the shared database caches, or prints why it cannot be read. */
export async function addSharedOutputs(io: CliIo, config: Config, knowledge: Knowledge): Promise<void> {
  await withDatabase(config, ({ query }, agent) => restoreSharedOutputs(query, agent, knowledge), 8_000).catch(
    (error: Error) => io.log(error.message),
  );
}
