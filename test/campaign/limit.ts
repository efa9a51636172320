import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { ChaosAgentKind } from '../../chaos/suite/document.ts';
import { type ChaosTask, type ChaosTaskResult, chaosWorkerUrl } from '../../chaos/suite/task.ts';
import { runOnWorkerPool } from '../../chaos/suite/worker-pool.ts';
import { recordOracleResults } from './oracle-results.ts';
import { reportCampaign } from './report.ts';

/*
 * `npm run campaign -- limit [--count N] [--seed S] [--write]` runs the built-in suite at N seeds, with the oracle
 * and with the agent. It fails if any strategy loses less SLO time than the oracle. With --write, it regenerates
 * oracle-results.json from the first seed.
 */

/** SLO time in ms by which a strategy may beat the oracle, which skips actions that save no more than this. */
const oracleToleranceMs = 3_000;

const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '1' },
    seed: { type: 'string', default: '1' },
    write: { type: 'boolean', default: false },
  },
});
const [count, first] = [Number(values.count), Number(values.seed)];
const root = join(import.meta.dirname, '..', '..');
const folder = join(root, 'sim', 'scenarios');
const tasks = Array.from({ length: count }, (_, index) => first + index).flatMap((seed) =>
  readdirSync(folder).map((name): ChaosTask => ({ file: join(folder, name), seed })),
);
const startedMs = performance.now();
const limits = await runAll('oracle');
const agents = await runAll('homeostat');
const failures = limits.flatMap(
  ({ scored: { scenario, seed, sloMsLost, sloMsLostReactive, sloMsLostNoAgent, ...run } }, i) => {
    const others = { nobody: sloMsLostNoAgent, automation: sloMsLostReactive!, homeostat: agents[i]!.scored.sloMsLost };
    const better = Object.entries(others).filter(([, lostMs]) => lostMs < sloMsLost - oracleToleranceMs);
    return [
      ...better.map(
        ([name, ms]) => `${scenario} seed ${seed}: ${name} lost ${ms / 1000} s, the oracle ${sloMsLost / 1000} s`,
      ),
      ...(run.harmfulActions === 0 ? [] : [`${scenario} seed ${seed}: the oracle did harm`]),
    ];
  },
);
if (values.write) recordOracleResults(first, limits);
for (const [i, { scored, log }] of limits.entries()) {
  const lost = [scored.sloMsLostNoAgent, scored.sloMsLostReactive!, agents[i]!.scored.sloMsLost, scored.sloMsLost];
  console.log(`| ${[scored.scenario, ...lost.map((ms) => Math.round(ms / 1000)), log.join('; ')].join(' | ')} |`);
}
const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
reportCampaign('campaign:limit', limits.length, failures, `${seconds} s`);

function runAll(agent: ChaosAgentKind): Promise<ChaosTaskResult[]> {
  const setting = { agent, policy: join(root, 'sim', 'policy.yaml') };
  return runOnWorkerPool<ChaosTask, ChaosTaskResult>(chaosWorkerUrl, setting, tasks, () => {});
}
