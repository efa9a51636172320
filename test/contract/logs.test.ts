import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Collector } from '../../agent/ports.ts';
import { checkLogs } from '../../collectors/logs/check.ts';
import { type LogSources, logsCollector } from '../../collectors/logs/logs-collector.ts';
import { filePattern } from '../../collectors/logs/pattern.ts';
import type { Observation } from '../../model/observation.ts';
import { canRun } from '../servers/availability.ts';
import { type ServedJournal, startJournal } from '../servers/journal.ts';
import { systemClock, systemTimer } from './docker-cluster.ts';

const here = { kind: 'node', id: 'node-1' } as const;
const gateway = { kind: 'workload', id: 'gateway' } as const;
const patiently = { timeout: 30_000 };

describe.runIf(canRun('journald'))('logs of a machine', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-logs-'));
  const file = join(folder, 'worker-1.log');
  let journal: ServedJournal;
  let sources: LogSources;
  let kept: unknown = null;
  let collector: Collector | null = null;

  beforeAll(async () => {
    journal = await startJournal();
    writeFileSync(file, '');
    const writers = new Map([['nginx', gateway]]);
    const files = [filePattern(join(folder, '{instance}.log'), null)];
    sources = { files, journal: { folder: journal.folder, writers }, here };
  });
  afterEach(() => collector?.stop());
  afterAll(async () => {
    await journal.kill();
    rmSync(folder, { recursive: true });
  });

  /** A process of the agent; it finds what the one before it has kept. */
  function begin(): { readonly texts: () => string[]; readonly heard: Observation[]; readonly problems: string[] } {
    const heard: Observation[] = [];
    const problems: string[] = [];
    const store = {
      read: () => kept,
      write: (value: unknown) => {
        kept = JSON.parse(JSON.stringify(value));
      },
    };
    collector = logsCollector({ ...sources, clock: systemClock, timer: systemTimer, kept: store, intervalMs: 50 });
    collector.start(
      (batch) => heard.push(...batch),
      (problem) => problems.push(problem),
    );
    return { heard, problems, texts: () => heard.map((one) => (one.kind === 'log' ? one.text : one.kind)) };
  }

  test('come with their writer, time and severity, and a trace in one piece', async () => {
    const { heard, texts, problems } = begin();
    await expect.poll(() => kept, patiently).not.toBeNull();
    // Whether it follows already shows only by what it hears.
    await expect
      .poll(() => {
        journal.log('cron', ['begin']);
        return texts();
      }, patiently)
      .toContain('begin');
    journal.log('nginx', ['ERROR upstream failed', 'Error: gone', '    at take (a.js:1:1)']);
    appendFileSync(file, 'WARN slow\n');
    await expect.poll(() => texts().filter((text) => text !== 'begin'), patiently).toHaveLength(2);
    const base = { kind: 'log', source: 'logs', observedAtMs: expect.any(Number) };
    expect(heard).toContainEqual({ ...base, entity: here, severity: 'unknown', text: 'begin' });
    const trace = 'ERROR upstream failed\nError: gone\n    at take (a.js:1:1)';
    expect(heard).toContainEqual({ ...base, entity: gateway, severity: 'error', text: trace });
    const worker = { kind: 'instance', id: 'worker-1' };
    expect(heard).toContainEqual({ ...base, entity: worker, severity: 'warn', text: 'WARN slow' });
    expect(heard.every(({ observedAtMs }) => Math.abs(observedAtMs - Date.now()) < 120_000)).toBe(true);
    expect(problems).toEqual([]);
  });

  test('come once each, whenever the agent is started anew', async () => {
    const said: string[] = [];
    const texts: string[] = [];
    for (let round = 0; round < 4; round++) {
      // Half of them while nobody listens.
      const lines = [0, 1, 2].flatMap((i) => [`order ${round}.${i} done`]);
      const write = (lines: readonly string[]) => {
        said.push(...lines.flatMap((line) => [`file: ${line}`, `journal: ${line}`]));
        appendFileSync(file, lines.map((line) => `file: ${line}\n`).join(''));
        journal.log(
          'cron',
          lines.map((line) => `journal: ${line}`),
        );
      };
      write(lines);
      const run = begin();
      write(lines.map((line) => `${line} again`));
      await expect.poll(() => texts.length + run.texts().length, patiently).toBeGreaterThanOrEqual(said.length);
      texts.push(...run.texts());
      collector?.stop();
    }
    expect(texts.sort()).toEqual(said.sort());
  });

  test('a journal that cannot be read is told, and the files are read all the same', async () => {
    kept = null;
    sources = { ...sources, journal: { folder: join(folder, 'nowhere'), writers: new Map() } };
    const { texts, problems } = begin();
    await expect
      .poll(() => problems, patiently)
      .toEqual([expect.stringContaining('cannot continue reading the systemd journal')]);
    appendFileSync(file, 'INFO still here\n');
    await expect.poll(texts, patiently).toEqual(['INFO still here']);
    const [files, closed] = await checkLogs(sources);
    expect(files).toMatchObject({ result: 'ok', says: '1 files, all readable' });
    expect(closed).toMatchObject({ result: 'FAIL' });
  });
});
