/** `npm run campaign -- advice [--all] [--seed N]`: plays faults against a hostile language model (hostile-model.ts). */
import { parseArgs } from 'node:util';
import { hostileFaults, playHostileModel } from './hostile-model.ts';
import { reportCampaign } from './report.ts';

const { values } = parseArgs({ options: { all: { type: 'boolean' }, seed: { type: 'string', default: '1' } } });
// The run without arguments is a sample for CI.
const rounds = (values.all ? 40 : 2) * hostileFaults.length;
const failures = Array.from({ length: rounds }, (_, round) => playHostileModel(Number(values.seed), round)).flat();
reportCampaign('advice', rounds, failures, `${rounds} rounds of a hostile model`);
