import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { cachedOutputPrefix, restoreCachedOutputs } from '../../agent/knowledge/model-outputs.ts';
import type { ModelStore } from '../../agent/ports.ts';
import { forecastStatesMax, newestStateFirst, shortLivedKinds } from '../model-bounds.ts';
import type { SqlQuery } from './database.ts';

/*
 * Loads an agent's saved model states. Keys are stored as JSON, because they may contain characters that PostgreSQL's
 * `text` cannot hold.
 */

export async function loadModelStatesFromPostgres(
  query: SqlQuery,
  agent: string,
  keyPrefix = '',
): Promise<Map<string, string>> {
  const rows = await query<{ key: string; text: string }>(
    'SELECT key, text FROM homeostat.models WHERE agent = $1 AND key LIKE $2',
    [agent, `"${keyPrefix}%`],
  );
  return new Map(rows.map(({ key, text }) => [JSON.parse(key), text]));
}

export async function saveModelStatesToPostgres(
  query: SqlQuery,
  agent: string,
  models: ReadonlyMap<string, string | null>,
): Promise<void> {
  await query(
    `WITH sent (key, text) AS (SELECT * FROM unnest($2::text[], $3::text[])),
     removed AS (DELETE FROM homeostat.models WHERE agent = $1 AND key IN (SELECT key FROM sent WHERE text IS NULL))
     INSERT INTO homeostat.models SELECT $1, key, text FROM sent WHERE text IS NOT NULL
     ON CONFLICT (agent, key) DO UPDATE SET text = excluded.text`,
    [agent, [...models.keys()].map((key) => JSON.stringify(key)), [...models.values()]],
  );
}

export interface PostgresModelStore extends ModelStore {
  /** Resolves once all saved model states have been sent to the database. */
  close(): Promise<void>;
}

/**
 * Opens a model store that saves in the background. Failures are reported but not thrown, because lost state can be
 * relearned.
 */
export async function openPostgresModelStore(
  query: SqlQuery,
  agent: string,
  report: (problem: string) => void,
): Promise<PostgresModelStore> {
  const reportError = (error: Error) => report(`cannot save the learned models: ${error.message}`);
  for (const kind of shortLivedKinds)
    await query(
      `DELETE FROM homeostat.models WHERE agent = $1 AND key IN
       (SELECT key FROM homeostat.models WHERE agent = $1 AND key LIKE $2 ${newestStateFirst} OFFSET $3)`,
      [agent, `"${kind}/%`, forecastStatesMax],
    ).catch(reportError);
  const learned = (await loadModelStatesFromPostgres(query, agent).catch(reportError)) ?? new Map<string, string>();
  let unsent = new Map<string, string | null>();
  let sending = Promise.resolve();
  const send = () => {
    const models = unsent;
    unsent = new Map();
    return saveModelStatesToPostgres(query, agent, models).catch(reportError);
  };
  return {
    load: () => learned,
    save(key, text) {
      if (unsent.size === 0) sending = sending.then(send);
      unsent.set(key, text);
      if (text === null) learned.delete(key);
      else learned.set(key, text);
    },
    close: () => sending,
  };
}

/** Adds the forecasts and model cards that the leader has cached to a reader's knowledge. */
export async function restoreSharedOutputs(query: SqlQuery, agent: string, knowledge: Knowledge): Promise<void> {
  restoreCachedOutputs(knowledge, await loadModelStatesFromPostgres(query, agent, cachedOutputPrefix));
}
