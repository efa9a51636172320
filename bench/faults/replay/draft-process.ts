/** A child of `bench faults --draft`, which drafts one stack's profiles at the end of its first healthy recording. */
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { LanguageModel } from '../../../agent/ports.ts';
import { discover } from '../../../cli/commands/init/discover.ts';
import { draftText, writeDrafts } from '../../../cli/commands/profile/drafts.ts';
import { samplePrograms } from '../../../daemon/drafts/profile/sample-programs.ts';
import { builtInIntegrations as integrations } from '../../../daemon/integrations.ts';
import { createTestIo } from '../../../test/cli/io-fixture.ts';
import { countTokens } from '../../investigate/relay.ts';
import { serveJobs } from '../../process-pool.ts';
import { engines } from '../engines.ts';
import { readRecording, readTruths } from '../recording.ts';
import type { Stack } from '../stack.ts';
import { ReplayTime } from './replay-time.ts';
import { servePrometheus } from './serve-prometheus.ts';

export interface DraftJob {
  readonly name: string;
  readonly stack: Stack;
  readonly folder: string;
  readonly answers: string | undefined;
}

/** Writes `BASE.prompt.md`, and replies with `BASE.reply.json` once somebody has written that. */
const modelInFiles = (base: string): LanguageModel => ({
  ask({ system, user, replySchema }, done) {
    const prompt = `${system}\n\nThe reply's JSON Schema: ${JSON.stringify(replySchema)}\n\n${user}\n`;
    mkdirSync(dirname(base), { recursive: true });
    writeFileSync(`${base}.prompt.md`, prompt);
    const [file, spent] = [`${base}.reply.json`, { model: 'files', promptTokens: countTokens(prompt) }];
    if (!existsSync(file)) return done({ ok: false, code: 'NO_ANSWER', message: `${file} is missing`, ...spent });
    const reply = readFileSync(file, 'utf8');
    done({ ok: true, reply, completionTokens: countTokens(reply), ...spent });
  },
});

serveJobs(async ({ stack, folder, answers }: DraftJob): Promise<string> => {
  const healthy = readTruths(stack).find(({ faults }) => faults.length === 0);
  if (healthy === undefined) throw new Error('it has no healthy recording');
  const recording = readRecording(stack, healthy.id);
  const unanswered = new Set<string>();
  using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-draft-'));
  using time = new ReplayTime(recording.endsAtMs);
  using _engine = engines[stack.engine].serve(recording.engine, time, unanswered);
  await using prometheus =
    recording.prometheus && (await servePrometheus(recording.prometheus, time, work.path, unanswered));
  const [flag = '', source] = engines[stack.engine].replaySource(recording.cluster, work.path);
  const io = { ...createTestIo(work.path, [], false), integrations, nowMs: time.clock.nowMs };
  const found = await discover(io, { [flag.slice(2)]: source, prometheus: prometheus?.url }, recording.cluster);
  const { programs, notes } = await samplePrograms(found);
  if (unanswered.size > 0) throw new Error(`the replay cannot answer: ${[...unanswered].join('; ')}`);
  mkdirSync(join(folder, stack.name), { recursive: true });
  const drafts = await writeDrafts(programs, join(folder, stack.name), ({ name }) =>
    answers ? { model: modelInFiles(join(answers, stack.name, name)), timeoutMs: 0, readsLogs: true } : null,
  );
  return [`# ${stack.name}`, ...drafts.map((draft) => draftText(draft, Infinity)), ...notes].join('\n\n');
});
