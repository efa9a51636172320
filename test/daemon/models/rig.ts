import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pino } from 'pino';
import type { Integration } from '../../../agent/integration.ts';
import { parseConfig } from '../../../config/config.ts';
import { loadAgentFiles } from '../../../daemon/agent-files.ts';
import { startDaemon } from '../../../daemon/main.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';

/** Starts a complete daemon on a virtual clock that pauses while models are busy. Timers fire on multiples of 5 s. */
export async function startDaemonWithModels(
  folder: string,
  text: string,
  kinds: readonly Integration[],
  startMs: number,
) {
  const parsed = parseConfig(text, join(folder, 'homeostat.yaml'), { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const loaded = loadAgentFiles(parsed.config);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const clock = new SimulationKernel(startMs);
  const setAt = (atMs: number, fire: () => void) =>
    clock.setAt(atMs <= clock.nowMs() ? atMs : Math.ceil(atMs / 5_000) * 5_000, fire);
  const problems: string[] = [];
  const logger = pino({ level: 'warn' }, { write: (line: string) => problems.push(JSON.parse(line).msg) });
  const time = { clock, timer: { setAt } };
  const daemon = await startDaemon({ ...loaded.files, config: parsed.config, logger, integrations: kinds, time });
  const settle = async () => {
    for (; daemon.areModelsBusy(); await pause(1)) clock.runUntilMs(clock.nowMs());
  };
  const pass = async (minutes: number) => {
    for (let turn = 0; turn < 12 * minutes; turn++) {
      await settle();
      clock.runUntilMs(clock.nowMs() + 5_000);
    }
    await settle();
  };
  return { clock, problems, pass, close: daemon.close };
}
