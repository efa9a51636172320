/**
 * `npm run campaign -- tokens --count N`: counts the incidents, in N built-in fault scenarios, that need no LLM call.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defaultSkipLlmConfidence } from '../../agent/plan/model/options.ts';
import type { LanguageModel } from '../../agent/ports.ts';
import { loadPrompts, packageRoot } from '../../daemon/agent-files.ts';
import { needsLlmInvestigation } from '../../investigate/questions/rule-based-answer.ts';
import { builtInScenario, steppedRunOf } from '../investigations/simulated.ts';
import { campaignArguments } from './report.ts';

const freeRatioMin = 0.85;

const { count, seed } = campaignArguments(1_000);
const names = readdirSync(join(packageRoot(), 'sim', 'scenarios')).filter((name) => !/^(control|large)-/.test(name));
const model: LanguageModel = {
  ask: (_request, done) => done({ ok: false, code: 'NO_ANSWER', message: '', model: 'none' }),
};
const options = {
  prompts: loadPrompts(),
  language: 'en',
  timeoutMs: 1,
  sureConfidence: defaultSkipLlmConfidence,
  tokensPerIncident: 1e9,
  tokensPerDay: 1e9,
  draft: 'auto',
} as const;
let [all, asked] = [0, 0];
for (const name of names.filter((_, index) => index % Math.ceil(names.length / count) === 0)) {
  const run = steppedRunOf(builtInScenario(name.replace('.yaml', '')), seed, { llm: { model, options } });
  const { incidents, decisions, drafts } = run.api.knowledge();
  const drafted = new Set<string>();
  while (!run.isOver()) {
    run.advanceTo(run.nowMs() + 10_000);
    for (const one of incidents.values()) if (needsLlmInvestigation(run.api.queryContext(), one)) drafted.add(one.id);
  }
  const advised = new Set([...decisions.values()].flatMap(({ advice }) => advice?.incidentId ?? []));
  console.log(
    `${name}: ${incidents.size} incidents, ${drafted.size} investigated, ${advised.size} with a choice of plans`,
  );
  all += incidents.size;
  asked += drafted.union(advised).union(new Set(drafts.keys())).size;
}
console.log(`${all - asked} of ${all} incidents need no token`);
process.exitCode = all - asked >= freeRatioMin * all ? 0 : 1;
