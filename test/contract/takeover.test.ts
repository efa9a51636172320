import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import { stateFiles } from '../../config/state-files.ts';
import type { PostgresConfig } from '../../config/store.ts';
import { JournalFollower } from '../../daemon/ha/journal-follower.ts';
import { openReopenable } from '../../daemon/ha/reopenable.ts';
import { AgentReplica } from '../../daemon/ha/replica.ts';
import { createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { openPostgresDatabase } from '../../stores/postgres/database.ts';
import { migratePostgresSchema } from '../../stores/postgres/migrations.ts';
import { createKnowledgeSnapshotWriter } from '../../stores/snapshot-file.ts';
import { scratchDir } from '../agent/knowledge/records.ts';
import { inMemoryIntegrationStore } from '../engines/memory-store.ts';
import { canRun } from '../servers/availability.ts';
import { type Postgres, startPostgres } from '../servers/postgres.ts';
import { until } from '../servers/until.ts';

const why = verbatimStatement('maintenance');
let server: Postgres;

async function lead(postgres: PostgresConfig, { key = 'same', ttlMs = 600_000, meanwhile = async () => {} } = {}) {
  const stateDir = scratchDir();
  const files = stateFiles(stateDir);
  writeFileSync(files.nameKey, key);
  const follower = new JournalFollower(files.journal, () => {});
  const [adopted, problems] = [[] as unknown[], [] as string[]];
  const replica = new AgentReplica({
    ...{ postgres, agent: 'lab', holder: stateDir, ttlMs, stateDir, anchorPath: `${stateDir}/anchor`, follower },
    adoptState: (state) => meanwhile().then(() => void adopted.push(state)),
    onProblem: (problem) => problems.push(problem),
  });
  await replica.begin(
    () => {},
    () => true,
  );
  return { replica, files, adopted, problems, term: replica.store.term!, restored: follower.take() };
}

/** A database whose last leader has left a snapshot of three rows, and integration state. */
async function afterLeader() {
  const postgres = await server.database();
  const database = openPostgresDatabase(postgres, { timeoutMs: 60_000 });
  onTestFinished(database.close);
  await migratePostgresSchema(database, 2);
  const { replica, files, term } = await lead(postgres);
  const empty = { knowledge: createKnowledge(), rowsFolded: 0, fullBecause: null };
  const keep = createKnowledgeSnapshotWriter(files.journal, term.journal, empty, 3);
  term.journal.append(1, Array(3).fill(createControlRecord('paused', 1, why))).forEach(keep);
  writeFileSync(files.kept, '{"docker":"hunter2"}');
  await until('the commit', () => replica.isDurable());
  await replica.end(true);
  return { postgres, database };
}

describe.runIf(canRun('postgres'))('a replica with an empty state directory', { timeout: 120_000 }, () => {
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server.end());

  test('takes over from the shared snapshot and integration state; an erasure deletes the snapshot', async () => {
    const { postgres, database } = await afterLeader();
    const { replica, restored, adopted, term, files } = await lead(postgres);
    term.journal.erase(2, [1, 1], { id: 'token:local', via: 'cli' }, why);
    await replica.end(true);
    expect(restored).toMatchObject({ rowsFolded: 1, fullBecause: null, knowledge: { paused: why } });
    expect([adopted, existsSync(files.snapshot)]).toEqual([[{ docker: 'hunter2' }], false]);
    expect(await database.query('SELECT name FROM homeostat.read_models')).toEqual([{ name: 'integrations' }]);
    await migratePostgresSchema(database, 2);
    expect(await database.query('TABLE homeostat.read_models')).toEqual([]);
  });

  test('reports a damaged snapshot and another key, and takes over from the journal', async () => {
    const { postgres, database } = await afterLeader();
    await database.query(`UPDATE homeostat.read_models SET content = 'x' WHERE name = 'snapshot'`);
    const { replica, restored, adopted, problems } = await lead(postgres, { key: 'other' });
    await replica.end(true);
    expect(restored).toMatchObject({ rowsFolded: 4, knowledge: { paused: why } });
    expect(adopted).toEqual([{}]);
    expect(problems).toEqual([expect.stringContaining('snapshot'), expect.stringContaining('name-key')]);
  });

  test('renews the lease while it catches up', async () => {
    const { postgres, database } = await afterLeader();
    const seen = new Set<string>();
    const look = async () => seen.add(JSON.stringify(await database.query('SELECT expires_at FROM homeostat.leases')));
    const meanwhile = () => until('a renewal', async () => (await look()).size > 1);
    const { replica, term } = await lead(postgres, { ttlMs: 20_000, meanwhile });
    await replica.end(true);
    expect([term.epoch, seen.size]).toEqual([2, 2]);
  });
});

test("an integration is reopened on the leader's state, which its old instance cannot overwrite", async () => {
  const [store, started] = [inMemoryIntegrationStore(), [] as unknown[]];
  const open = async (kept: IntegrationStateStore) => {
    const state = kept.read();
    const collector = { name: 'a', start: () => started.push(state), stop: () => kept.write(state), readFacts() {} };
    return { ok: true, collector, actuator: null } as const;
  };
  const { opened, adopt } = await openReopenable(open, store, expect.fail);
  if (opened.ok) opened.collector.start(() => {}, expect.fail);
  for (const state of [undefined, ['pull request'], ['pull request']]) await adopt(state);
  expect([started, store.read()]).toEqual([[null, ['pull request']], ['pull request']]);
});
