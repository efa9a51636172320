import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scratchDir } from '../../agent/knowledge/records.ts';

/* The real script and its tools, in a checkout where every program that installs or tests only notes its call. */

const standIn = `#!/bin/sh
echo "\${0##*/} $*" | tee -a calls
[ -z "$HOMEOSTAT_CI_REPORT" ] ||
  echo '{"file":"a.test.ts","wallMs":1,"cpuMs":1,"passed":2,"failures":[],"retries":[]}' >>"$HOMEOSTAT_CI_REPORT"
case "$*" in *"\${FAILS:-nothing}"*) exit 1 ;; esac
`;
const programs = [
  ...['npm', 'docker', 'dpkg', 'javac', 'mvn', 'pip', 'sudo', 'tsc'].map((name) => `node_modules/.bin/${name}`),
  ...['bin/homeostat', 'examples/kubernetes/build', 'examples/hosts/build-image'],
];
const newFile = 'test/e2e/brand-new.test.ts';
const liveFiles = [newFile, ...globSync('test/{e2e,contract}/**/*.test.ts')]
  .filter((file) => !file.includes('.nightly.'))
  .sort();

function run(args: readonly string[], variables: Record<string, string> = {}) {
  const cwd = scratchDir();
  for (const file of [...programs, ...liveFiles, 'tools/readme-picture.ts', 'calls']) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), programs.includes(file) ? standIn : '', { mode: 0o755 });
  }
  cpSync('.ci', join(cwd, '.ci'), { recursive: true });
  symlinkSync(resolve('tools/ci.ts'), join(cwd, 'tools/ci.ts'));
  const env = { PATH: `${cwd}/node_modules/.bin:${dirname(process.execPath)}:${process.env.PATH}`, ...variables };
  const { status, stdout, stderr } = spawnSync('.ci/run', args, { cwd, env, encoding: 'utf8', stdio: ['ignore'] });
  const calls = readFileSync(join(cwd, 'calls'), 'utf8');
  const files = [...calls.matchAll(/test\/\S+\.test\.ts/g)].map(([file]) => file).sort();
  const leftOut = stdout.match(/(?<=^ {2}\.ci\/run )\S+/gm) ?? [];
  return { cwd, status, stdout, stderr, calls, files, leftOut };
}

describe.runIf(process.platform === 'linux')('.ci/run', () => {
  test('`all` runs each live file once, in its own project, and leaves no logs', () => {
    const result = run(['all'], { HOMEOSTAT_CI_MINUTES: '0' });
    expect(result).toMatchObject({ status: 0, stderr: '', files: liveFiles, leftOut: [] });
    expect(result.calls).toMatch(/decisions.*failover.*outages --ci/s);
    expect(result.calls).not.toMatch(/test:e2e .*test\/contract|test:contract .*test\/e2e/);
    expect(result.stdout).toMatch(/slowest files.*\n\d+ passed, 0 failed\n$/s);
    expect(readdirSync(join(result.cwd, 'out/ci'))).toEqual([]);
  });

  test('the commands that a run prints for what it left out run exactly the rest', () => {
    const { status, calls, files, leftOut } = run([]);
    expect(status).toBe(0);
    expect(new Set(calls.match(/--shard=\d\/6/g)).size).toBe(6);
    expect([...files, ...run(leftOut).files].sort()).toEqual(liveFiles);
  });

  test('a run that is late drops its turns, and nothing else', () => {
    const { calls, files, stdout } = run([], { HOMEOSTAT_CI_MINUTES: '0' });
    for (const command of ['typecheck', 'lint', 'tidy', 'npm test', 'integration', 'simulation', 'decisions', 'guard'])
      expect(calls).toContain(command);
    expect(files.join(' ')).toMatch(/^\S+simulator\S+ \S+containers\S+ (\S+conformance\S+ ){2}\S+repairs\S+$/);
    expect(stdout).toContain('after minute 0');
    expect(stdout).toMatch(/simulation +# only 1 of its 6 parts/);
  });

  test.each([
    ['decisions', 'decisions'],
    [newFile, 'test:e2e'],
    ['outages', 'outages --ci'],
  ])('a failure of %s is counted, and its log is kept', (name, command) => {
    const { status, stdout, calls } = run([name], { FAILS: command });
    expect(status).toBe(1);
    expect(calls).not.toContain('typecheck');
    expect(stdout).toMatch(/\n\d+ passed, 1 failed\n$/);
    const logs = globSync(`${stdout.match(/kept in (.*)/)?.[1]}/*.log`).map((file) => readFileSync(file, 'utf8'));
    expect(logs.join('')).toMatch(new RegExp(`npm run .*${command}`));
  });

  test('a nightly entry runs alone', () => {
    const { status, calls, files } = run(['nightly', 'lost leaders', '--day', 'wed']);
    expect([status, files]).toEqual([0, []]);
    expect(calls).toMatch(/--exact lost leaders --day wed\n$/);
  });

  test('an unknown name is refused before anything is installed', () => {
    expect(run(['dokcer'])).toMatchObject({ status: 2, calls: '', stderr: expect.stringContaining('docker-faults') });
  });
});
