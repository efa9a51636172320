import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readRecordings } from './recordings.ts';
import { replayThroughAgent } from './replay.ts';
import { reportText } from './report.ts';
import { alertsOf, type LinearRuleTimes, rivalsOf } from './rules.ts';
import { type AgentOutput, type SetScore, scoreSet, type Warning } from './score.ts';
import { serveTrace, startS } from './serve-trace.ts';
import { generateSlowTrace, seeds } from './slow/generate.ts';
import { type Half, halves, lengthSOf, type Trace } from './trace.ts';

interface CaseSet {
  readonly name: string;
  readonly load: (half: Half) => Trace;
  /** Interval at which the agent is fed and the rules are evaluated. */
  readonly stepS: number;
  readonly linear: LinearRuleTimes;
}

export const sets: readonly CaseSet[] = [
  { name: 'recordings', load: readRecordings, stepS: 15, linear: { window: '10m:15s', aheadS: 1800, forS: 120 } },
  {
    name: 'traces',
    load: (half) => generateSlowTrace(seeds[half]),
    stepS: 300,
    linear: { window: '6h:5m', aheadS: 86_400, forS: 3600 },
  },
];

export async function runSet(
  { load, stepS, linear }: CaseSet,
  half: Half,
): Promise<{ trace: Trace; output: AgentOutput; score: SetScore }> {
  const trace = load(half);
  const range = { startS, lengthS: lengthSOf(trace), stepS };
  const folder = mkdtempSync(join(tmpdir(), 'prediction-'));
  try {
    await using server = await serveTrace(trace, folder);
    const rivals: Record<string, Warning[]> = {};
    for (const [name, rules] of Object.entries(rivalsOf(linear)))
      rivals[name] = (await Promise.all(rules.map((rule) => alertsOf(server.url, rule, range)))).flat();
    const output = await replayThroughAgent(server.url, range);
    return { trace, output, score: scoreSet(trace.cases, output, rivals, stepS) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * `npm run -s bench -- prediction`: scores the agent's failure predictions beside common alerting rules on the same
 * samples. It needs `prometheus` and `promtool`. Tune on `--half development` only.
 */
export async function runPredictionBench(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      half: { type: 'string', default: 'held-out' },
      set: { type: 'string' },
      output: { type: 'string', short: 'o', default: 'table' },
    },
  });
  const half = halves.find((name) => name === values.half);
  const chosen = sets.filter(({ name }) => name === (values.set ?? name));
  if (half === undefined || chosen.length === 0) {
    console.error('usage: prediction [--half development|held-out] [--set recordings|traces] [-o json]');
    return 2;
  }
  for (const set of chosen) {
    const { score } = await runSet(set, half);
    const isJson = values.output === 'json';
    console.log(isJson ? JSON.stringify({ set: set.name, half, ...score }) : reportText(`${set.name}, ${half}`, score));
  }
  return 0;
}
