/**
 * `npm run campaign -- advice [--all | SCENARIO...] [--seed N]`: checks, in every scenario that consults the LLM, that
 * no valid reply to a brief of placeholders, early or late, delays the resolution of incidents by more than the documented
 * bound. It then plays a hostile model under `llm.plans` (hostile-model.ts).
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../../daemon/agent-files.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { builtInScenario } from '../investigations/simulated.ts';
import { hostileFaults, playHostileModel } from './hostile-model.ts';
import { type ApprovalSetting, lastResolutionMs, runWithLlmReply } from './llm-ranking-round.ts';
import { reportCampaign } from './report.ts';

const { values, positionals } = parseArgs({
  options: { all: { type: 'boolean' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
});
const seed = Number(values.seed);
const builtIn = readdirSync(join(packageRoot(), 'sim', 'scenarios')).map((file) => file.replace('.yaml', ''));
const names = values.all ? builtIn : positionals.length > 0 ? positionals : ['slow-node'];
// The run without arguments is a sample for CI.
const others: readonly ApprovalSetting[] =
  values.all || positionals.length > 0 ? ['alone', 'approved', 'trusted'] : ['trusted'];
/** The bound that docs/reference/interfaces/ask.md states, ms. */
const adviceDelayMsMax = 10 * 60_000;
const delaysMs = [1_000, 15_000];
const failures: string[] = [];
let [cases, consulted, worstMs] = [0, 0, 0];

/** @returns whether the model was consulted */
function tryReplies(scenario: Scenario, setting: ApprovalSetting): boolean {
  const without = runWithLlmReply(scenario, seed, setting, null);
  without.finish();
  if (without.offered.size === 0) return false;
  const endMs = lastResolutionMs(without);
  // If the rules alone leave an incident open, an LLM reply cannot delay its resolution.
  if (!Number.isFinite(endMs)) return true;
  const longer = { ...scenario, durationMs: Math.max(scenario.durationMs, endMs + adviceDelayMsMax) };
  for (const place of without.offered) {
    for (const afterMs of delaysMs) {
      const run = runWithLlmReply(longer, seed, setting, { place, afterMs });
      run.world.runUntilMs(run.startMs + endMs);
      while (!Number.isFinite(lastResolutionMs(run)) && run.nowMs() < run.startMs + endMs + adviceDelayMsMax)
        run.world.runUntilMs(run.nowMs() + 10_000);
      const lateMs = lastResolutionMs(run) - endMs;
      cases += 1;
      worstMs = Math.max(worstMs, lateMs);
      if (lateMs > adviceDelayMsMax) failures.push(`${scenario.name}, ${setting}: entry ${place} after ${afterMs} ms`);
    }
  }
  return true;
}

for (const name of names) {
  const scenario = builtInScenario(name);
  // The most plans are offered when an operator can be asked. A scenario that does not consult the LLM then never does.
  if (!tryReplies(scenario, 'unanswered')) continue;
  for (const setting of others) tryReplies(scenario, setting);
  consulted += 1;
  console.log(`${name}: ${cases} cases so far, at most ${worstMs / 1_000} s later`);
}
if (cases === 0) failures.push('the model was not consulted in any scenario');
const hostileRounds = (values.all ? 40 : 2) * hostileFaults.length;
for (let round = 0; round < hostileRounds; round += 1) failures.push(...playHostileModel(seed, round));
cases += hostileRounds;
const details = `${hostileRounds} rounds of a hostile model, ${consulted} scenarios, at most ${worstMs / 1_000} s later of ${adviceDelayMsMax / 1_000} s allowed`;
reportCampaign('advice', cases, failures, details);
