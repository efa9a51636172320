import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { commandHash } from '../../config/commands/acceptance.ts';
import { repairFields } from '../../config/commands/schema.ts';
import { parseConfig } from '../../config/config.ts';
import { reviewedTextsOf } from '../../config/reviewed-texts.ts';
import { ReviewedFiles } from '../../daemon/reviewed/reviewed-files.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { startDaemonLab } from './lab.ts';

const kinds = [toyIntegration as never];
const draft = {
  name: 'flush',
  workload: 'worker',
  purpose: 'The cache is stale.',
  http: { url: 'http://127.0.0.1:9/flush' },
};
const hash = commandHash({ kind: 'repairs', entry: repairFields.parse(draft) });
const accepted = { ...draft, accepted: { by: 'os:owner', at: '2030-06-03T11:00:00Z', hash } };

function temporaryFile(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-reviewed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, name);
}

test('a running agent follows the acceptance of a repair, a broken file, and a change of its text', async () => {
  const file = temporaryFile('commands.yaml');
  writeFileSync(file, stringify({ repairs: [draft] }));
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', kinds, 0, { keys: `commands: ${file}` });
  onTestFinished(lab.close);
  const declaredAfter = async (text: string) => {
    writeFileSync(file, text);
    await lab.pass(5);
    return (await lab.status()).declaredActions?.map(({ name }) => name) ?? [];
  };
  expect(await declaredAfter(stringify({ repairs: [draft] }))).toEqual([]);
  expect(await declaredAfter(stringify({ repairs: [accepted] }))).toEqual(['flush']);
  expect(await declaredAfter('repairs:\n  - name: flush\n    workload: [\n')).toEqual(['flush']);
  expect(lab.problems).toContainEqual(expect.stringMatching(/^commands: .*commands\.yaml:\d+:\d+/));
  expect(await declaredAfter(`# A comment changes no entry.\n${stringify({ repairs: [accepted] })}`)).toEqual([
    'flush',
  ]);
  expect(await declaredAfter(stringify({ repairs: [{ ...accepted, workload: 'db' }] }))).toEqual([]);
  const journaled = lab
    .records()
    .flatMap((row) => (row.type === 'control' && row.command ? renderStatement(row.why) : []));
  expect(journaled).toEqual([
    'os:owner accepted the command flush for worker at 2030-06-03T11:00:00Z: POST http://127.0.0.1:9/flush',
    'the command flush is no longer accepted',
  ]);
});

test('the journal records once who accepted a role', async () => {
  const [{ hash } = expect.unreachable()] = reviewedTextsOf({ roles: { worker: 'worker' }, stateDir: '/nowhere' });
  const signature = JSON.stringify({ ...accepted.accepted, hash });
  const keys = `roles: { worker: worker, db: storage }, accepted: { "role:worker": ${signature}, "role:db": ${signature} }`;
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', kinds, 0, { keys });
  onTestFinished(lab.close);
  await lab.pass(10);
  const journaled = lab.records().flatMap((row) => (row.type === 'control' && row.command ? row : []));
  expect(journaled.map(({ event, why }) => [event, renderStatement(why)])).toEqual([
    ['setting-accepted', 'os:owner accepted role:worker at 2030-06-03T11:00:00Z: worker'],
  ]);
});

/** The files of an agent whose state lies beside its configuration. Each call of the result is a new start. */
function agentFiles() {
  const file = temporaryFile('homeostat.yaml');
  const write = (keys: string) =>
    writeFileSync(
      file,
      `version: 1\ncluster: { id: c }\nstateDir: .\nintegrations: [{ kind: toy, workers: 2 }]\n${keys}`,
    );
  const read = () => {
    const parsed = parseConfig(readFileSync(file, 'utf8'), file, { kinds });
    return parsed.ok ? parsed.config : parsed;
  };
  const start = () => {
    const config = read();
    if ('problems' in config) throw new Error(JSON.stringify(config.problems));
    const files = new ReviewedFiles(config, read, { report: async () => {}, clear() {} });
    files.refresh();
    return files;
  };
  return { write, start, commandsFile: join(file, '../commands.yaml') };
}

test('the last good commands outlive a restart, but not the deletion of their file', () => {
  const { write, start, commandsFile } = agentFiles();
  write('commands: commands.yaml');
  writeFileSync(commandsFile, stringify({ repairs: [accepted] }));
  start();
  writeFileSync(commandsFile, 'repairs: 7');
  expect(start().commands.repairs).toHaveLength(1);
  rmSync(commandsFile);
  expect(start().commands.repairs).toEqual([]);
  writeFileSync(commandsFile, 'repairs: 7');
  expect(start().commands.repairs).toEqual([]);
});

test('a folder of profiles that a review has emptied is no longer read, since it would hide all others', () => {
  const { write, start } = agentFiles();
  write('profiles: [own, drafts]');
  const files = start();
  write('profiles: [own]');
  expect([files.refresh(), files.refresh(), files.config.profiles?.length]).toEqual([false, true, 1]);
});

test('roles, probes and the first commands apply once the configuration has settled, and other keys do not', () => {
  const { write, start, commandsFile } = agentFiles();
  write('');
  const files = start();
  writeFileSync(commandsFile, stringify({ repairs: [draft] }));
  write(
    'commands: commands.yaml\nroles: { web: worker }\nslis: [{ workload: web, probe: { port: 80 } }]\nlanguage: ko',
  );
  expect([files.refresh(), files.refresh(), files.refresh()]).toEqual([false, true, false]);
  expect(files.config).toMatchObject({ roles: { web: 'worker' }, slis: [{ workload: 'web' }], language: undefined });
  expect(files.waiting).toEqual(['flush']);
  write('roles: nonsense');
  expect([files.refresh(), files.refresh(), files.config.roles]).toEqual([false, false, { web: 'worker' }]);
});
