import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { removeDeprecatedDrillInterval } from '../../config/legacy-playbook.ts';
import { inventoryView } from '../../views/inventory.ts';
import { startAgent, unpackRelease } from '../releases/fixture.ts';
import type { CliTestBench } from './fixture.ts';

let bench: CliTestBench;
const path = (name: string) => join(bench.folder, name);
const read = (name: string) => readFileSync(path(name), 'utf8');
const json = async (line: string) => JSON.parse((await bench.run(`${line} -o json`)).stdout);
const playbook = 'files/playbooks/restart-dead-instance';

beforeEach(() => {
  bench = unpackRelease('65a6770');
});
afterEach(() => bench.remove());

describe('deprecated forms', () => {
  test.each([
    ['audit verify', 'homeostat.yaml:8:1: deprecated: `engine:`'],
    [`playbook lint ${playbook}`, 'drill.every is deprecated'],
    [`playbook test ${playbook}`, 'dead.jsonl: instances without `exits`'],
  ])('%s works, with one warning on stderr', async (line, warning) => {
    const { exitCode, stdout, stderr } = await bench.run(`${line} -o json`);
    expect([exitCode, stderr.split(warning).length - 1]).toEqual([0, 1]);
    expect(JSON.parse(stdout).error).toBeUndefined();
  });

  test("the deprecated drill.ageMs still works in a policy's tests", async () => {
    const restart = 'action: instance.restart, target: w';
    bench.write(
      'policy.yaml',
      `{ version: 1, name: p, mode: autonomous, timezone: UTC,
         rules: [{ id: drilled, effect: auto, actions: [instance.restart], when: drill.ageMs < 1000.0, why: It is drilled. }],
         tests: [{ ${restart}, expect: auto }, { ${restart}, facts: { drill.ageMs: 5000 }, expect: deny }] }`,
    );
    expect(await bench.run('policy lint policy.yaml')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('rule drilled: drill.ageMs is deprecated'),
    });
  });

  test.each([
    ['"state":"running"', '"state":"runing"', /dead\.jsonl:1:\d+: part\.instances\[0\]\.state: runing is not known/],
    ['"exitCode":null,', '', /dead\.jsonl:1:\d+: part\.instances\[0\]\.exits is missing/],
    ['\n{', '\n{oops', /dead\.jsonl:2:1: .*FIXTURE_SYNTAX/],
    ['\n{', '\nnull\n{', /dead\.jsonl:2:1: .*FIXTURE_VALUE/],
    ['"kind":"inventory"', '"kind":"inventry"', /dead\.jsonl:1:9: kind: inventry is not known/],
  ])('a fixture with %s changed to %s is rejected with line and field', async (from, to, message) => {
    bench.write(`${playbook}/dead.jsonl`, read(`${playbook}/dead.jsonl`).replace(from, to));
    expect(await bench.run(`playbook test ${playbook}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(message),
    });
  });

  test('exitCode and killedForMemory are set only for a stopped instance', () => {
    const exits = [{ atMs: 1, code: 137, reason: 'out-of-memory' }];
    const { instances } = inventoryView({
      workloads: [],
      instances: [
        { state: 'stopped', exits },
        { state: 'running', exits },
      ],
    } as never);
    expect(instances).toMatchObject([
      { exitCode: 137, killedForMemory: true },
      { exitCode: null, killedForMemory: false },
    ]);
  });
});

describe('config migrate', () => {
  test('rewrites once, through a link, keeping the mode and a backup; --dry-run writes nothing', async () => {
    const before = read('homeostat.yaml');
    renameSync(path('homeostat.yaml'), path('real.yaml'));
    symlinkSync('real.yaml', path('homeostat.yaml'));
    chmodSync(path('real.yaml'), 0o640);
    bench.write('real.yaml.bak', 'earlier');
    const { files } = await json('config migrate --dry-run');
    expect(read('real.yaml')).toBe(before);
    expect(await json('config migrate')).toMatchObject({ changed: true, files: [{ backup: path('real.yaml.bak2') }] });
    expect(['real.yaml', 'real.yaml.bak', 'real.yaml.bak2'].map(read)).toEqual([files[0].text, 'earlier', before]);
    expect([statSync(path('real.yaml')).mode & 0o777, lstatSync(path('homeostat.yaml')).isSymbolicLink()]).toEqual([
      0o640,
      true,
    ]);
    expect(await json('config migrate')).toMatchObject({ changed: false, files: [] });
  });

  const commented = `# 1
version: 1
cluster: { id: lab } # 2
# 3
engine: # 4
  # 5
  docker: # 6
    # 7
    socketPath: /no/socket # 8
    # 9
policy: ./policy.yaml

# 10
nats: # 11
  monitor: # 12
    broker-1: http://127.0.0.1:2 # 13
# 14
api: { port: 2 }
# 15
`;
  const natsFirst =
    'version: 1\ncluster: { id: lab }\n# 1\nnats: { monitor: { b: "http://127.0.0.1:2" } } # 2\n# 3\nengine: { sim: {} } # 4';

  test.each([commented, commented.replaceAll('\n', '\r\n'), commented.replace(/^/gm, '  '), natsFirst])(
    'keeps every comment, layout %#',
    async (text) => {
      const comments = (source: string) => source.match(/# \d+/g)!.sort();
      bench.write('homeostat.yaml', text);
      expect(await json('config migrate')).toMatchObject({ changed: true });
      expect(comments(read('homeostat.yaml'))).toEqual(comments(text));
      expect(read('homeostat.yaml')).not.toMatch(text.includes('\r') ? /[^\r]\n/ : /\r/);
    },
  );

  test('writes nothing if the file has errors', async () => {
    bench.write('homeostat.yaml', read('homeostat.yaml').replace('seed:', 'sede:'));
    expect((await json('config migrate')).error).toMatchObject({
      code: 'CONFIG_UNKNOWN_KEY',
      where: `${path('homeostat.yaml')}:10:5`,
    });
    expect(existsSync(path('homeostat.yaml.bak'))).toBe(false);
  });

  test('removes drill.every from the playbooks of the configuration', async () => {
    bench.write('homeostat.yaml', `${read('homeostat.yaml')}playbooks: [files/playbooks]\n`);
    expect((await json('config migrate')).files).toHaveLength(10);
    expect(await bench.run('playbook lint')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(removeDeprecatedDrillInterval('drill: { every: 7d, scenario: a }')).toBe('drill: { scenario: a }');
    expect(removeDeprecatedDrillInterval('drill:\n  every: 7d\n  scenario: a\n')).toBe('drill:\n  scenario: a\n');
  });
});

describe('pause --now', () => {
  const isStopped = (folder = '.homeostat') => existsSync(path(`${folder}/STOP`));

  test.each([
    ['an unknown key', 'policy:', 'polcy:'],
    ['broken YAML before stateDir', 'cluster: {', 'cluster: [ "{'],
    ['broken YAML after stateDir', 'seed: 1', 'seed: [1'],
    ['a misspelt stateDir', 'stateDir:', 'state_dir:'],
    ['an indented stateDir', 'stateDir:', '\tstateDir:'],
    ['a second stateDir', 'policy:', 'stateDir: ./new\npolicy:'],
    ['a newer version', 'version: 1', 'version: 9'],
    ['a missing policy', './policy.yaml', './gone.yaml'],
  ])('writes STOP with %s', async (_, from, to) => {
    bench.write('homeostat.yaml', read('homeostat.yaml').replace(from, to).replace('port: 0', 'port: 2'));
    expect([(await bench.run('pause --now')).exitCode, isStopped()]).toEqual([0, true]);
  });

  test('stops a running agent whose configuration was broken after it started', async () => {
    const agent = await startAgent(bench, Date.now());
    bench.write('homeostat.yaml', `${read('homeostat.yaml')}{{{`);
    const paused = await agent.during(json('pause --now --why fire'));
    await agent.until('/v1/status', '"stop":"').finally(agent.close);
    expect([paused.daemon, isStopped()]).toEqual([true, true]);
  });

  test('fails if the state directory is unknown, and takes it from --state-dir or the environment', async () => {
    bench.write('homeostat.yaml', '{{{');
    mkdirSync(path('empty'));
    for (const line of ['pause --now', 'pause --now --state-dir empty', 'pause --now --config gone.yaml'])
      expect((await json(line)).error.code).toBe('STOP_NOT_WRITTEN');
    expect(['.homeostat', 'state', 'empty'].map(isStopped)).toEqual([false, false, false]);
    expect([(await bench.run('pause --now --state-dir .homeostat')).exitCode, isStopped()]).toEqual([0, true]);
    rmSync(path('.homeostat/STOP'));
    expect([(await bench.run('pause --now', { HOMEOSTAT_STATE_DIR: '.homeostat' })).exitCode, isStopped()]).toEqual([
      0,
      true,
    ]);
  });

  test('warns that other replicas may keep running if the store settings cannot be read', async () => {
    bench.write('homeostat.yaml', `${read('homeostat.yaml')}store: { postgress: {} }\n`);
    expect([(await json('pause --now')).error.code, isStopped()]).toEqual(['STOP_NOT_SHARED', true]);
  });
});

test('chaos run takes a name from chaos ls', async () => {
  // --agent is validated after the scenario names, so no scenario has to run.
  expect((await json('chaos run worker-crash --agent x')).error.where).toBe('--agent');
  expect((await json('chaos run worker-crush --agent x')).error.where).toBe('<path>');
});
