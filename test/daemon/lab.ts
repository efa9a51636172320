import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { levels, pino } from 'pino';
import type { Integration } from '../../agent/integration.ts';
import { apiTokenFilePath } from '../../api/tokens.ts';
import { parseConfig } from '../../config/config.ts';
import { stateFiles } from '../../config/state-files.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { startDaemon } from '../../daemon/main.ts';
import type { TimeSource } from '../../daemon/system-clock.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { AgentRecord } from '../../model/record.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { openJournalReader } from '../../stores/journal-sqlite.ts';
import type { Overview } from '../../views/overview.ts';

/** A complete daemon on a virtual clock that the test advances. */
export interface DaemonLab {
  readonly port: number;
  /** Calls the API with the initial token: POST with a JSON body, or GET without one. */
  call(path: string, body?: object): Promise<unknown>;
  records(): AgentRecord[];
  inventory(): Promise<Inventory>;
  status(): Promise<Overview['status']>;
  /** Log entries of level warning and above, as `source: message`. */
  readonly problems: readonly string[];
  /** The log entries that report a page, a notice or a resolve message. */
  readonly announced: readonly object[];
  /** Advances the clock until the condition holds, for at most ten minutes. */
  until(what: string, holds: () => boolean): Promise<void>;
  pass(seconds: number): Promise<void>;
  /** Runs the timers that are already due, such as the step that answers a command, without advancing the clock. */
  runDue(): void;
  stepClock(byMs: number): void;
  close(): Promise<void>;
}

/** Overrides of the default test daemon, which is healthy and has no notifiers. */
interface DaemonLabSetup {
  /** YAML value of the `notify` configuration key. */
  readonly notify?: string;
  /** Additional top-level configuration keys, as YAML. */
  readonly keys?: string;
  readonly policy?: string;
  /** Modifies the state directory before the daemon starts. */
  readonly prepare?: (stateDir: string) => void;
}

/**
 * @param list YAML value of the `integrations` configuration key
 * @param kinds the integration kinds that `list` may use
 */
export async function startDaemonLab(
  list: string,
  kinds: readonly Integration[],
  port = 0,
  {
    notify = '{}',
    policy = join(packageRoot(), 'sim', 'policy.yaml'),
    keys = '',
    prepare = () => {},
  }: DaemonLabSetup = {},
): Promise<DaemonLab> {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-daemon-'));
  const text = `{ version: 1, cluster: { id: lab }, policy: ${policy}, integrations: ${list}, api: { port: ${port} }, notify: ${notify}, ${keys} }`;
  const parsed = parseConfig(text, join(folder, 'homeostat.yaml'), { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { config } = parsed;
  prepare(config.stateDir);
  const loaded = loadAgentFiles(config);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const problems: string[] = [];
  const announced: object[] = [];
  const logger = loggerInto(problems, announced);
  const wall = new SimulationKernel(Date.UTC(2030, 5, 3, 12));
  const { time, stepClock } = steppableTime(wall);
  const starting = startDaemon({ ...loaded.files, config, logger, integrations: kinds, time });
  const daemon = await starting.catch((error) => {
    rmSync(folder, { recursive: true });
    throw error;
  });
  const read = createApiCaller(daemon.port, config.stateDir);
  const records = () => {
    const journal = openJournalReader(stateFiles(config.stateDir).journal);
    const rows = [...journal.read(1)].map(({ record }) => record);
    journal.close();
    return rows;
  };
  const lab: DaemonLab = {
    port: daemon.port,
    call: read,
    records,
    problems,
    announced,
    inventory: () => read('/v1/inventory'),
    status: async () => ((await read('/v1/status')) as Overview).status,
    async until(what, holds) {
      for (let seconds = 0; seconds < 600; seconds += 1) {
        if (holds()) return;
        wall.runUntilMs(wall.nowMs() + 1_000);
        // Let the adapters' promises settle between clock ticks.
        await breathe();
      }
      throw new Error(`not within ten minutes: ${what}; ${problems.join('; ')}`);
    },
    pass(seconds) {
      const untilMs = wall.nowMs() + 1_000 * seconds;
      return lab.until('time has passed', () => wall.nowMs() >= untilMs);
    },
    stepClock,
    runDue: () => wall.runUntilMs(wall.nowMs()),
    async close() {
      await daemon.close();
      rmSync(folder, { recursive: true });
    },
  };
  return lab;
}

export function createApiCaller(port: number, stateDir: string) {
  const [{ secret }] = JSON.parse(readFileSync(apiTokenFilePath(stateDir), 'utf8')).tokens;
  const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json' };
  return async (path: string, body?: object) => {
    const sent = body && { method: 'POST', body: JSON.stringify(body) };
    return (await fetch(`http://127.0.0.1:${port}${path}`, { headers, ...sent })).json() as Promise<never>;
  };
}

function loggerInto(problems: string[], announced: object[]) {
  return pino(
    { level: 'info' },
    {
      write(line: string) {
        const entry = JSON.parse(line) as { level: number; source: string; msg: string };
        if (entry.level >= levels.values.warn!) problems.push(`${entry.source}: ${entry.msg}`);
        if ('notification' in entry) announced.push(entry);
      },
    },
  );
}

function steppableTime(wall: SimulationKernel): { time: TimeSource; stepClock(byMs: number): void } {
  let aheadMs = 0;
  return {
    time: {
      clock: { nowMs: () => wall.nowMs() + aheadMs },
      timer: { setAt: (atMs, fire) => wall.setAt(atMs - aheadMs, fire) },
      elapsedMs: () => wall.nowMs(),
    },
    stepClock(byMs) {
      aheadMs += byMs;
    },
  };
}
