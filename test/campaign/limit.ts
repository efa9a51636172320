import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { AgentKind } from '../../chaos/suite/document.ts';
import { onThreads } from '../../chaos/suite/pool.ts';
import { type ChaosTask, type PlayedTask, workerOfChaos } from '../../chaos/suite/task.ts';
import { oraclePage, toleranceMs } from './oracle-page.ts';
import { reportCampaign } from './report.ts';

/*
 * `npm run -s campaign:limit -- [--count N] [--seed S] [--write]` plays the built-in suite from N seeds, with the oracle and
 * with the agent. Where anybody loses less than the oracle, the oracle is wrong. With --write, docs/oracle.md becomes what
 * it did from the first seed.
 */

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
const limits = await played('oracle');
const agents = await played('homeostat');
const failures = limits.flatMap(
  ({ scored: { scenario, seed, sloMsLost, sloMsLostReactive, sloMsLostNoAgent, ...run } }, i) => {
    const others = { nobody: sloMsLostNoAgent, automation: sloMsLostReactive!, homeostat: agents[i]!.scored.sloMsLost };
    const better = Object.entries(others).filter(([, lostMs]) => lostMs < sloMsLost - toleranceMs);
    return [
      ...better.map(
        ([name, ms]) => `${scenario} seed ${seed}: ${name} lost ${ms / 1000} s, the oracle ${sloMsLost / 1000} s`,
      ),
      ...(run.harmfulActions === 0 ? [] : [`${scenario} seed ${seed}: the oracle did harm`]),
    ];
  },
);
if (values.write) {
  const isFirst = ({ scored }: PlayedTask) => scored.seed === first;
  writeFileSync(join(root, 'docs', 'oracle.md'), oraclePage(limits.filter(isFirst)));
}
for (const [i, { scored, story }] of limits.entries()) {
  const lost = [scored.sloMsLostNoAgent, scored.sloMsLostReactive!, agents[i]!.scored.sloMsLost, scored.sloMsLost];
  console.log(`| ${[scored.scenario, ...lost.map((ms) => Math.round(ms / 1000)), story.join('; ')].join(' | ')} |`);
}
const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
reportCampaign('campaign:limit', limits.length, failures, `${seconds} s`);

function played(agent: AgentKind): Promise<PlayedTask[]> {
  const setting = { agent, policy: join(root, 'sim', 'policy.yaml') };
  return onThreads<ChaosTask, PlayedTask>(workerOfChaos, setting, tasks, () => {});
}
