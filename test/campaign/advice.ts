/** `npm run campaign -- advice --count N --seed N`: plays N nights with and without a hostile language model. */
import { sum } from '../../model/statistics.ts';
import { firstFaults, type HostileResult, playHostileModel } from './hostile-model.ts';
import { campaignArguments, reportCampaign } from './report.ts';

const { count, seed } = campaignArguments(firstFaults.length);
const results = Array.from({ length: count }, (_, round) => playHostileModel(seed + round));
const failures = results.flatMap((result) => result.failures);
const total = (name: keyof HostileResult['ranAlone']) => sum(results.map(({ ranAlone }) => ranAlone[name]));
const requests = sum(results.map((result) => result.requests));
// An agent that never asks or never acts would pass every other check.
if (count >= firstFaults.length && (requests === 0 || total('withoutModel') === 0 || total('withModel') === 0))
  failures.push('the model was never asked, or nothing ran unattended');
const details = `${requests} requests; ${total('withoutModel')} plans ran alone without a model and ${total('withModel')} with it, of which it chose ${total('chosen')}`;
reportCampaign('advice', count, failures, details);
