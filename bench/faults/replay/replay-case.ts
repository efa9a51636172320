import { appendFileSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pino } from 'pino';
import type { LanguageModel } from '../../../agent/ports.ts';
import { runCommandLine } from '../../../cli/program.ts';
import { parseConfig } from '../../../config/config.ts';
import { loadAgentFiles } from '../../../daemon/agent-files.ts';
import { builtInIntegrations as integrations } from '../../../daemon/integrations.ts';
import { type Daemon, startDaemon } from '../../../daemon/main.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { engines, initArguments, modelArguments } from '../engines.ts';
import { readJournal } from '../journal.ts';
import type { Recording } from '../recording.ts';
import type { Stack } from '../stack.ts';
import { ReplayTime } from './replay-time.ts';
import { servePrometheus } from './serve-prometheus.ts';

const watchEveryMs = 3_000;

async function runInit(argv: readonly string[], folder: string): Promise<void> {
  const output = new PassThrough();
  const printed = text(output);
  const host = { stdin: new PassThrough(), stdout: output, stderr: output, env: {}, cwd: () => folder };
  const code = await runCommandLine(argv, host as unknown as NodeJS.Process, async () => integrations);
  output.end();
  if (code !== 0) throw new Error(`init failed: ${await printed}`);
}

/** Makes a stand-in for the language model, on the replay's clock. */
export type ModelFactory = (time: Pick<ReplayTime, 'clock' | 'timer'>) => LanguageModel;

/** Nothing listens there. A recording cannot answer the tools or check a written step, so the replay turns both off. */
const standInModel = modelArguments('http://127.0.0.1:9/v1', 'stand-in');

function startAgent(folder: string, { clock, timer }: ReplayTime, modelOn?: ModelFactory): Promise<Daemon> {
  const file = join(folder, 'homeostat.yaml');
  const parsed = parseConfig(readFileSync(file, 'utf8'), file, { kinds: integrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const loaded = loadAgentFiles(parsed.config);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { api, ownLimits, llm } = parsed.config;
  // The daemon would count the replay's memory and CPU as its own, and then slow down or end the process.
  const config = {
    ...parsed.config,
    api: { ...api, port: 0 },
    llm: llm && { ...llm, investigate: false, writesRepairs: false },
    ownLimits: { ...ownLimits, memoryBytes: totalmem(), cpuRatio: availableParallelism() },
  };
  const logger = pino({ level: 'error' }, process.stderr);
  const model = modelOn?.({ clock, timer }) ?? null;
  return startDaemon({ ...loaded.files, config, integrations, logger, time: { clock, timer }, model });
}

/** Replays a recording, and returns the journal. */
export const replayCase = (stack: Stack, recording: Recording): Promise<AgentRecord[]> =>
  replayAndRead(stack, recording, readJournal);

/**
 * Runs `init` and then the daemon on a recording, and calls `read` while it still runs. Nobody approves. Replays cannot
 * overlap.
 * @param recording may bring YAML, which is appended to the configuration that `init` writes, and a test that ends the replay
 * @param watch is called every few seconds of the replay, and must not change the agent
 * @throws if the agent asks for something that the replay cannot answer, since its score would then mean nothing
 */
export async function replayAndRead<Result>(
  stack: Stack,
  recording: Recording & { readonly addedConfig?: string; readonly endsEarly?: (daemon: Daemon) => boolean },
  read: (folder: string, daemon: Daemon) => Result | Promise<Result>,
  watch?: (daemon: Daemon, nowMs: number) => void,
  policy?: string,
  modelOn?: ModelFactory,
): Promise<Result> {
  const unanswered = new Set<string>();
  using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-replay-'));
  using time = new ReplayTime(recording.agentStartsAtMs);
  using _engine = engines[stack.engine].serve(recording.engine, time, unanswered);
  await using prometheus =
    recording.prometheus && (await servePrometheus(recording.prometheus, time, folder.path, unanswered));
  const source = engines[stack.engine].replaySource(recording.cluster, folder.path);
  // A recording cannot answer the probes that another policy may turn on.
  const offline = policy ? ['--no-probe', '--no-scrape'] : [];
  await runInit(
    [
      ...initArguments(source, prometheus?.url ?? null, folder.path, policy),
      ...offline,
      ...(modelOn ? standInModel : []),
    ],
    folder.path,
  );
  appendFileSync(join(folder.path, 'homeostat.yaml'), `\n${recording.addedConfig ?? ''}\n`);
  const daemon = await startAgent(folder.path, time, modelOn);
  try {
    const { endsAtMs, endsEarly } = recording;
    const isOver = () => endsEarly?.(daemon) === true;
    for (let nowMs = time.clock.nowMs(); (watch || endsEarly) && nowMs < endsAtMs && !isOver(); nowMs += watchEveryMs) {
      await time.advanceTo(nowMs);
      watch?.(daemon, nowMs);
    }
    if (!isOver()) await time.advanceTo(endsAtMs);
    if (unanswered.size > 0) throw new Error(`the replay cannot answer: ${[...unanswered].join('; ')}`);
    return await read(folder.path, daemon);
  } finally {
    await daemon.close();
  }
}
