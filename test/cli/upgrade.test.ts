import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { newestRelease, startAgent, unpackRelease } from '../releases/fixture.ts';
import type { CliTestBench } from './fixture.ts';

let bench: CliTestBench;
const path = (name: string) => join(bench.folder, name);
const read = (name: string) => readFileSync(path(name), 'utf8');
const json = async (line: string) => JSON.parse((await bench.run(`${line} -o json`)).stdout);
const playbook = 'files/playbooks/restart-dead-instance';

beforeEach(() => {
  bench = unpackRelease(newestRelease);
});
afterEach(() => bench.remove());

test.each([
  [
    'homeostat.yaml',
    'version: 1\ncluster: { id: lab }\nengine: { sim: {} }\n',
    'config show',
    /engine is not a known key/,
  ],
  [
    'policy.yaml',
    '{ version: 1, name: p, extends: observe@2, timezone: UTC, rules: [{ id: a, effect: deny, actions: ["*"], when: drill.ageMs > 0.0, why: Old. }] }',
    'policy lint policy.yaml',
    /policy\.yaml:1:\d+: .*drill/,
  ],
])('a removed form in %s is an error that names it', async (file, text, line, message) => {
  bench.write(file, text);
  expect(await bench.run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(message) });
});

describe('playbook test', () => {
  test.each([
    ['"state":"running"', '"state":"runing"', /dead\.jsonl:1:\d+: part\.instances\[0\]\.state: runing is not known/],
    ['"exits":', '"exitCode":', /dead\.jsonl:1:\d+: part\.instances\[0\]\.exits is missing/],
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
