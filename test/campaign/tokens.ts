/**
 * `npm run campaign -- tokens --count N`: counts the incidents, in N built-in fault scenarios, that the rules explain without
 * a language model.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../daemon/agent-files.ts';
import { needsLlmInvestigation } from '../../investigate/questions/rule-based-answer.ts';
import { builtInScenario, steppedRunOf } from '../investigations/simulated.ts';
import { campaignArguments } from './report.ts';

const freeRatioMin = 0.85;

const { count, seed } = campaignArguments(1_000);
const names = readdirSync(join(packageRoot(), 'sim', 'scenarios')).filter((name) => !/^(control|large)-/.test(name));
let [all, asked] = [0, 0];
for (const name of names.filter((_, index) => index % Math.ceil(names.length / count) === 0)) {
  const run = steppedRunOf(builtInScenario(name.replace('.yaml', '')), seed);
  const { incidents } = run.api.knowledge();
  const drafted = new Set<string>();
  while (!run.isOver()) {
    run.advanceTo(run.nowMs() + 10_000);
    for (const one of incidents.values()) if (needsLlmInvestigation(run.api.queryContext(), one)) drafted.add(one.id);
  }
  console.log(`${name}: ${incidents.size} incidents, ${drafted.size} investigated`);
  all += incidents.size;
  asked += drafted.size;
}
console.log(`${all - asked} of ${all} incidents need no token`);
process.exitCode = all - asked >= freeRatioMin * all ? 0 : 1;
