import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { pino } from 'pino';
import { parseConfig } from '../../config/config.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { type CliTestBench, createCliTestBench } from '../cli/fixture.ts';

export const frozenReleases = globSync('*/files.tar.gz', { cwd: import.meta.dirname })
  .map(dirname)
  .sort();

/** The newest release. Only its names, JSON fields and shipped files bind the current code. */
export const newestRelease = dirname(globSync('*/names.txt', { cwd: import.meta.dirname })[0]!);

export function frozenLines(name: 'names.txt' | 'fields.jsonl'): string[] {
  return readFileSync(join(import.meta.dirname, newestRelease, name), 'utf8')
    .trimEnd()
    .split('\n');
}

/**
 * A working directory with the release's state (`.homeostat/`). The agent's configuration, and the shipped files in
 * `files/`, are those of the newest release.
 */
export function unpackRelease(release: string): CliTestBench {
  const bench = createCliTestBench();
  const tar = (of: string, ...args: string[]) =>
    execFileSync('tar', ['-C', bench.folder, '-xzf', join(import.meta.dirname, of, 'files.tar.gz'), ...args]);
  tar(release, '--strip-components=1', 'agent');
  tar(newestRelease, '--strip-components=1', 'agent/homeostat.yaml');
  tar(newestRelease, 'files');
  return bench;
}

/** The current daemon on the configuration of a bench, in virtual time. */
export async function startAgent({ folder }: CliTestBench, startMs: number) {
  const file = join(folder, 'homeostat.yaml');
  const parsed = parseConfig(readFileSync(file, 'utf8'), file, { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { config } = parsed;
  const loaded = loadAgentFiles(config);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const clock = new SimulationKernel(startMs);
  const logger = pino({ level: 'silent' });
  const daemon = await startDaemon({
    ...loaded.files,
    config,
    logger,
    integrations: builtInIntegrations,
    time: { clock, timer: clock },
  });
  const [{ secret }] = JSON.parse(readFileSync(join(config.stateDir, 'tokens.json'), 'utf8')).tokens;
  const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json', connection: 'close' };
  /** Runs the virtual clock until `work` settles, because commands are answered by a step of the loop. */
  const during = async <Result>(work: Promise<Result>) => {
    while ((await Promise.race([work.then(() => 'done'), breathe()])) !== 'done') clock.runUntilMs(clock.nowMs());
    return work;
  };
  const call = async (path: string, body?: object) => {
    const sent = body && { method: 'POST', body: JSON.stringify(body) };
    return (await during(fetch(`http://127.0.0.1:${daemon.port}${path}`, { headers, ...sent }))).text();
  };
  const second = async () => {
    clock.runUntilMs(clock.nowMs() + 1_000);
    await breathe();
  };
  return {
    call,
    during,
    close: daemon.close,
    /** Advances the clock until the route's response contains the text, for at most ten minutes. */
    async until(path: string, text: string) {
      for (let seconds = 0; !(await call(path)).includes(text); seconds++) {
        if (seconds === 600) throw new Error(`${path} never had ${text}`);
        await second();
      }
    },
  };
}
