import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Journal } from '../../agent/ports.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { stateFiles } from '../../config/state-files.ts';
import { FleetLink, type FleetLinkOptions } from '../../daemon/fleet-link.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { InvestigationStore } from '../../stores/investigations-sqlite.ts';
import { openJournalReader, openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { openPostgresDatabase, type SqlQuery } from '../../stores/postgres/database.ts';
import { migratePostgresSchema } from '../../stores/postgres/migrations.ts';
import { journalPagesAfter } from '../../stores/postgres/rows.ts';
import { SharedPostgresStore } from '../../stores/postgres/shared-store.ts';
import { uploadJournalRows } from '../../stores/postgres/uplink.ts';
import type { AuditRow } from '../../views/audit.ts';
import type { FleetView } from '../../views/fleet/fleet.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { startDaemonLab } from '../daemon/lab.ts';
import { fleetTestPlaybooks, loadScenarioAt, simPolicyWith } from '../fleet/sites.ts';
import { canRun } from '../servers/availability.ts';
import { startDatabaseProxy } from '../servers/database-proxy.ts';
import { type Postgres, startPostgres } from '../servers/postgres.ts';

const hourMs = 3_600_000;
const noTills = `timezone: UTC
mode: guarded
rules: [{ id: tills, effect: deny, actions: [instance.restart], when: 'target.role == "gateway"', why: ours }]`;
let server: Postgres;

/** Sets up a database, a CLI at the core, and an edge agent's journal. */
async function fleet() {
  const postgres = await server.database();
  const database = openPostgresDatabase(postgres, { timeoutMs: 60_000 });
  await migratePostgresSchema(database);
  const cli = createCliTestBench();
  const config = { version: 1, cluster: { id: 'core' }, integrations: [{ kind: 'sim' }], store: { postgres } };
  cli.write('homeostat.yaml', JSON.stringify(config));
  cli.write('platform.yaml', noTills);
  const journal = openSqliteJournal(stateFiles(cli.folder).journal, { anchor: null });
  const reader = openJournalReader(stateFiles(cli.folder).journal);
  onTestFinished(async () => {
    for (const one of [reader, journal, database]) await one.close();
    await cli.remove();
  });
  const { query } = database;
  const json = async (line: string) => JSON.parse((await cli.run(`${line} -o json`)).stdout);
  const expectSameRows = async () =>
    expect((await Array.fromAsync(journalPagesAfter(query, 'shop', 0))).flat()).toEqual([...reader.stored(1)]);
  return { postgres, query, cli, config, json, journal, reader, expectSameRows };
}

function agentOf(world: SimWorld, config: FleetLinkOptions['config'], journal: Journal) {
  const { clock, timer } = world;
  const link: FleetLink = new FleetLink({ config, clock, timer, acting: () => shell.agent, onProblem: () => {} });
  const shell = attachAgentToSimulation(world, {
    policy: simPolicyWith(),
    playbooks: fleetTestPlaybooks,
    journal,
    fleet: link,
    tickMs: 10_000,
  });
  onTestFinished(() => link.close());
  return { link, shell };
}

/** Runs an agent that journals to the database and remediates a crash. */
async function crashAtCore({ postgres, cli }: Awaited<ReturnType<typeof fleet>>, startMs: number): Promise<SimWorld> {
  const [stateDir, store] = [join(cli.folder, 'core'), { postgres, agent: 'core' }];
  mkdirSync(stateDir);
  const shared = new SharedPostgresStore({
    ...store,
    stateDir,
    anchorPath: join(stateDir, 'anchor'),
    holder: 'a',
    ttlMs: hourMs,
  });
  await shared.round();
  const world = createSimWorld({ scenario: loadScenarioAt('test/daemon/one-crash.yaml'), seed: 2, startMs });
  const { link } = agentOf(world, { store, stateDir }, shared.term!.journal);
  await link.exchange();
  for (let seconds = 1; seconds <= 300; seconds++) {
    world.runUntilMs(startMs + 1_000 * seconds);
    if (shared.term!.journal.next().length > 0) await shared.round();
  }
  await link.exchange();
  await shared.close();
  return world;
}

const changesOf = ({ truth }: SimWorld) =>
  truth.actions.flatMap(({ spec }) => (spec.name === 'person.page' ? [] : spec.target.id));
const notes = (count: number) =>
  Array.from({ length: count }, (_, i) => createControlRecord('policy-loaded', 1, verbatimStatement(`비밀 \0 ${i}`)));

describe.runIf(canRun('postgres'))('a fleet', () => {
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server.end());

  test('the replicas of an agent count the usage of its model together, once, and for a day', async () => {
    const { postgres } = await fleet();
    let nowMs = 100 * hourMs;
    const start = (agent: string, store = new InvestigationStore(null, expect.fail)) => {
      const link = new FleetLink({
        config: { store: { postgres, agent }, stateDir: '' },
        clock: { nowMs: () => nowMs },
        timer: { setAt: () => () => {} },
        acting: () => null,
        llmUsage: () => store,
        onProblem: expect.fail,
      });
      onTestFinished(() => link.close());
      const spend = (tokens: number) => {
        const usage = { steps: 1, tokens, cost: 0.5, timeMs: 9 };
        store.end(store.begin('ask', nowMs++, { ...usage, tokens: 50_000 }) ?? 0, usage, {});
      };
      const spent = () => link.exchange().then(() => store.spentSince(nowMs - 24 * hourMs, 'tokens'));
      return { store, spend, spent };
    };
    const [leader, newPod] = [start('shop'), start('shop')];
    leader.spend(700);
    expect([await leader.spent(), await newPod.spent(), await start('other').spent()]).toEqual([700, 700, 0]);
    nowMs += 20 * hourMs;
    newPod.spend(50);
    expect([await newPod.spent(), await start('shop', leader.store).spent()]).toEqual([750, 750]);
    expect(leader.store.usedSince(0)).toEqual({ steps: 2, tokens: 750, cost: 1, timeMs: 18 });
    nowMs += 5 * hourMs;
    expect([await leader.spent(), await newPod.spent()]).toEqual([50, 50]);
  });

  test('an edge partitioned for a day, with faults on both sides, yields one history and repeats no action', {
    timeout: 600_000,
  }, async () => {
    const all = await fleet();
    const { cli, json, journal, query } = all;
    const wire = await startDatabaseProxy(all.postgres);
    onTestFinished(wire.close);
    await cli.run('fleet limits platform.yaml');
    const site = createSimWorld({ scenario: loadScenarioAt('test/fleet/edge-day.yaml'), seed: 1 });
    const config = { edge: { postgres: wire.config, agent: 'shop' }, stateDir: cli.folder };
    let edge = agentOf(site, config, journal);
    await edge.link.exchange();
    site.runUntilMs(site.startMs + 10_000);
    await edge.link.exchange();

    // Nothing listens on this port.
    wire.port = 2;
    wire.heal();
    await cli.run('fleet limits --withdraw');
    const core = await crashAtCore(all, site.startMs + 10 * hourMs);
    for (let hour = 1; hour <= 24; hour++) {
      site.runUntilMs(site.startMs + hour * hourMs);
      await edge.link.exchange();
      expect(edge.link.view().problem).toContain('STORE_UNREACHABLE');
      if (hour !== 12) continue;
      edge.shell.stop();
      edge = agentOf(site, config, journal);
    }
    // Even after the restart, the last limits that the edge received stop it from restarting the till.
    expect(changesOf(site)).toEqual(['worker-1', 'worker-2', 'worker-1']);
    // The clock of the database is not simulated.
    await query(`UPDATE homeostat.fleet SET heard_at = now() - interval '24 hours' WHERE agent = 'shop'`);
    expect((await cli.run('fleet status')).stdout).toMatch(/shop +edge +silent +1 d ago .* outdated/);

    wire.port = server.port;
    await edge.link.exchange();
    site.runUntilMs(site.startMs + 24.25 * hourMs);
    await edge.link.exchange();
    await all.expectSameRows();
    const history: { rows: (AuditRow & { agent: string })[]; findings: [] } =
      await json('fleet history --since 36500d');
    const actions = history.rows.filter(({ what, result }) => result === 'intended' && !what.startsWith('person.page'));
    expect(actions.map(({ agent, target }) => `${agent} ${target}`)).toEqual([
      'shop worker-1',
      'shop worker-2',
      'core worker-3',
      'shop worker-1',
      'shop till-1',
    ]);
    expect([history.findings, changesOf(core), changesOf(site)]).toEqual([
      [],
      ['worker-3'],
      ['worker-1', 'worker-2', 'worker-1', 'till-1'],
    ]);
    expect((await cli.run('fleet status')).stdout).toMatch(/shop +edge +ready/);
    expect(edge.shell.agent.planner.priors).toMatchObject([{ playbook: 'restart-dead-instance', succeeded: 1 }]);
  });

  test('rows arrive exactly once after a lost response, after the core lost rows, and after an erasure', async () => {
    const { query, journal, reader, expectSameRows } = await fleet();
    journal.append(1, notes(450));
    const losesResponses: SqlQuery = (text, values) =>
      query<never>(text, values).then((rows) => (text.includes('INSERT') ? Promise.reject(new Error('lost')) : rows));
    await expect(uploadJournalRows(losesResponses, 'shop', reader)).rejects.toThrow('lost');
    await uploadJournalRows(query, 'shop', reader);
    await expectSameRows();
    await query('DELETE FROM homeostat.journal WHERE seq > 100');
    journal.erase(2, [90, 110], null, verbatimStatement('asked for'));
    await uploadJournalRows(query, 'shop', reader);
    await expectSameRows();
  });

  test("an edge never writes into another agent's journal, and history stops at a tampered row", async () => {
    const { query, journal, reader, cli } = await fleet();
    journal.append(Date.now(), notes(3));
    await query(`INSERT INTO homeostat.leases (agent, expires_at) VALUES ('core', 'infinity')`);
    expect(await uploadJournalRows(query, 'core', reader)).toContain('another journal');
    expect(await uploadJournalRows(query, 'shop', reader)).toBeNull();
    await query(`UPDATE homeostat.journal SET hash = 'other' WHERE seq = 3`);
    expect(await uploadJournalRows(query, 'shop', reader)).toContain('another journal');
    expect(await cli.run('fleet history')).toMatchObject({
      exitCode: 8,
      stdout: expect.stringContaining('shop: the journal does not verify at row 3'),
    });
  });

  test.each(['store', 'edge'])(
    'a daemon with %s applies the platform limits, and shows the fleet in the API and web UI',
    async (key) => {
      const { postgres, json } = await fleet();
      const { version } = await json('fleet limits platform.yaml');
      const lab = await startDaemonLab('[{ kind: sim }]', builtInIntegrations, 0, {
        keys: `${key}: ${JSON.stringify({ postgres })}`,
      });
      onTestFinished(lab.close);
      const agents = () =>
        lab.pass(1).then(async () => ((await lab.call('/v1/fleet')) as { fleet: FleetView }).fleet.agents);
      await expect
        .poll(agents, { timeout: 50_000 })
        .toMatchObject([{ name: 'lab', state: 'ready', mode: 'guarded', isEdge: key === 'edge', limits: version }]);
      expect(await (await fetch(`http://127.0.0.1:${lab.port}/fleet`)).text()).toMatch(
        /href="\/fleet".*Agents ready: 1 of 1/s,
      );
    },
  );

  test('with the documented grants, an agent can read the platform limits but not change them', async () => {
    const { cli, config, query, postgres } = await fleet();
    const page = readFileSync(new URL('../../docs/reference/operations/fleet.md', import.meta.url), 'utf8');
    const block = (kind: string) => page.split(`\`\`\`${kind}`)[1]!.split('```')[0]!;
    cli.write('platform.yaml', block('yaml'));
    await cli.run('fleet limits platform.yaml');
    const user = new URL(postgres.url).pathname.slice(1);
    await query(
      `CREATE USER ${user} PASSWORD '${readFileSync(postgres.passwordFile!)}'; ${block('sql').replaceAll('agents', user)}`,
    );
    const store = { postgres: { ...postgres, url: postgres.url.replace('homeostat@', `${user}@`) } };
    cli.write('homeostat.yaml', JSON.stringify({ ...config, store }));
    expect((await cli.run('fleet limits --withdraw')).stderr).toContain('permission denied');
    expect((await cli.run('fleet limits')).stdout).toContain('no-reboots');
  });

  test('the CLI rejects invalid input, and removes an agent from the fleet', async () => {
    const { cli, config, query } = await fleet();
    const exitOf = async (line: string) => (await cli.run(line)).exitCode;
    cli.write('wrong.yaml', noTills.replace('deny', 'auto'));
    expect(await exitOf('fleet limits wrong.yaml')).toBe(2);
    expect((await cli.run('fleet limits')).stdout).toContain('no platform limits');
    await query(`INSERT INTO homeostat.fleet VALUES ('gone', '{}', '')`);
    expect([await exitOf('fleet forget gone'), await exitOf('fleet forget gone')]).toEqual([0, 3]);
    cli.write('homeostat.yaml', JSON.stringify({ ...config, edge: config.store }));
    expect((await cli.run('fleet status')).stderr).toContain('exclude each other');
  });
});
