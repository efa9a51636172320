import type { LlmUsage } from '../../model/investigation/investigation.ts';
import type { SettledUsage } from '../investigations-sqlite.ts';
import type { SqlQuery } from './database.ts';

/**
 * Stores what this replica's requests to the model have used, and deletes what is older than `fromMs`.
 * @returns the sum of all other requests of the agent: those of other replicas, and of pods that are gone
 */
export async function exchangeLlmUsage(
  query: SqlQuery,
  agent: string,
  own: readonly SettledUsage[],
  fromMs: number,
): Promise<LlmUsage> {
  const sums = ['steps', 'tokens', 'cost', 'timeMs'].map(
    (what) => `coalesce(sum((value ->> '${what}')::float8), 0) AS "${what}"`,
  );
  const [others] = await query<LlmUsage>(
    `WITH own AS (SELECT concat_ws(' ', 'usage', value ->> 'atMs', value ->> 'number') AS name, value FROM json_array_elements($2)),
       stored AS (SELECT name, value, (value ->> 'atMs')::float8 > $3 AS counts FROM homeostat.read_models
                  WHERE agent = $1 AND name LIKE 'usage %'),
       added AS (INSERT INTO homeostat.read_models (agent, name, value) SELECT $1, name, value FROM own ON CONFLICT DO NOTHING),
       expired AS (DELETE FROM homeostat.read_models WHERE agent = $1 AND name IN (SELECT name FROM stored WHERE NOT counts))
     SELECT ${sums.join(', ')} FROM stored WHERE counts AND name NOT IN (SELECT name FROM own)`,
    [agent, JSON.stringify(own), fromMs],
  );
  return others!;
}
