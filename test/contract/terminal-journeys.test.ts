import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { programPath } from '../e2e/fixture/program.ts';
import { openTerminal } from '../e2e/fixture/terminal.ts';
import { canRun } from '../servers/availability.ts';

/* Runs the built program in real terminals, against a daemon whose simulated cluster has lost a worker. */

const root = join(import.meta.dirname, '../..');
const program = programPath();
const pollOptions = { timeout: 90_000, interval: 100 };

function startProduction(): string {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-journey-'));
  for (const name of ['policy.yaml', 'crash.yaml']) cpSync(join(root, 'examples/tour', name), join(folder, name));
  const config = readFileSync(join(root, 'examples/tour/homeostat.yaml'), 'utf8');
  writeFileSync(join(folder, 'homeostat.yaml'), config.replace('id: tour', 'id: tour, production: true'));
  mkdirSync(join(folder, 'homeostat'));
  writeFileSync(join(folder, 'homeostat/keys.yaml'), 'version: 1\nkeys: { map: m }');
  const daemon = spawn(process.execPath, [program, 'run'], { cwd: folder, env: {}, stdio: 'ignore' });
  const ended = once(daemon, 'exit');
  onTestFinished(async () => {
    daemon.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true });
  });
  return folder;
}

function openTui(folder: string, locale: string, ...flags: string[]) {
  const env = ['env', '-i', 'TERM=xterm-256color', `LANG=${locale}`, `XDG_CONFIG_HOME=${folder}`];
  // The wrapper shell prints the exit code and stays open, because tmux does not always report a dead pane.
  const shell = ['sh', '-c', '"$@"; echo "ended with $?"; read -r line', 'sh'];
  const terminal = openTerminal(
    `journey-${randomUUID()}`,
    [...shell, ...env, process.execPath, program, 'tui', ...flags],
    folder,
  );
  onTestFinished(terminal.close);
  const sees = (shown: string | RegExp) => expect.poll(terminal.screen, pollOptions).toMatch(shown);
  const types = (keys: string, shown: string | RegExp) => {
    for (const key of keys) terminal.type(key);
    return sees(shown);
  };
  return { ...terminal, sees, types };
}

test.runIf(canRun('tmux'))(
  'three users investigate an alert, approve in Korean, and follow along by screen reader',
  { timeout: 400_000 },
  async () => {
    const folder = startProduction();
    const anna = openTui(folder, 'C.UTF-8');
    const minji = openTui(folder, 'ko_KR.UTF-8');
    const sam = openTui(folder, 'C.UTF-8', '--plain', '--read-only');

    await anna.sees(/\[PROD\] │ tour.*▶ 0001 [^\n]*needs approval/s);
    await anna.types('\r', 'plan D-1');
    await anna.types('ey', 'copied: INC-0001');
    await expect.poll(anna.clipboard, pollOptions).toBe('INC-0001');
    await anna.types('m/-l zone=zone-c -f wkr\r', /ON *\n ▶ instance\/worker-3.*\n +instance\/worker-6.*\n━/);
    await anna.types(':so\t -pa\t\r', /sorted by PART, flipped.*▶ instance\/worker-6/s);
    await anna.types(':logs workload/w\t\r', 'logs workload/worker');
    await anna.types('/processed\r', /filter: processed.*▶ +\d+ +<?[\d:]{8} +worker-\d +processed batch/s);
    await anna.types('y', 'copied: ');
    await expect.poll(anna.clipboard, pollOptions).toMatch(/^processed batch \w+ of \d+ messages in \d+ ms$/);
    await anna.types(':inc 1\ra', /This is PRODUCTION: tour.*\[> Not now <\]/s);

    await sam.sees('ask-me-first');
    sam.resize(60, 24);
    await sam.sees(/Restart worker-3; state\n {4}needs approval, \d+ min left; required by ask-me-first/);
    await sam.types('a', 'this screen is read-only');

    await minji.sees(/\[운영\].*▶ 0001 [^\n]*승인 필요/s);
    await minji.types('a', '[> 나중에 <]');
    await minji.types('\t\r승인\r', '번호가 달라 보내지 않았습니다');
    await minji.types('\x7f\x7f0001', '승인하려면 INC-0001 입력: 0001_');
    await minji.types('\r', '결과: 성공');

    await anna.sees(/was approved by token:local in tui.*OUTCOME succeeded/s);
    expect(anna.screen()).not.toContain('Not now');
    await anna.types('q', 'ended with 0');
  },
);
