import { cachedOutputPrefix, restoreCachedOutputs } from '../agent/knowledge/model-outputs.ts';
import type { Config } from '../config/config.ts';
import type { Knowledge } from '../stores/journal-file.ts';
import { loadModelStatesFromPostgres } from '../stores/postgres/models.ts';
import { withDatabase } from './database.ts';
import type { CliIo } from './io.ts';

/** Adds the forecasts and model cards that the shared database caches, or prints why it cannot be read. */
export async function addSharedOutputs(io: CliIo, config: Config, knowledge: Knowledge): Promise<void> {
  await withDatabase(
    config,
    ({ query }, agent) => loadModelStatesFromPostgres(query, agent, cachedOutputPrefix),
    8_000,
  ).then(
    (cached) => restoreCachedOutputs(knowledge, cached),
    (error: Error) => io.log(error.message),
  );
}
