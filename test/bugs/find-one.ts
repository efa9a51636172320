import { loadPlaybooks } from '../../daemon/agent-files.ts';
import { runRandomChaosTest } from '../../chaos/campaign/run-seed.ts';
import { runJudgeRound } from '../campaign/judge-round.ts';
import { runNightRound } from '../night/night-round.ts';

/**
 * Runs seeds until one violates an invariant, then prints the last seed and the violation. Runs in a copy of the
 * sources with a bug applied.
 */
const [seeds, bug = ''] = [Number(process.argv[2]), process.argv[3]];
const playbooks = loadPlaybooks([]);
if (!playbooks.ok) throw new Error('the built-in playbooks are unsound');
let seed = 0;
let broken: string | undefined;
while (broken === undefined && seed < seeds) {
  seed += 1;
  if (bug.startsWith('judge-')) broken = runJudgeRound(seed).failures[0]?.replace(/^seed \d+: /, '');
  else if (bug.startsWith('night-')) broken = runNightRound(seed).failures[0]?.replace(/^seed \d+: /, '');
  else {
    const result = runRandomChaosTest(seed, playbooks.playbooks);
    broken = [...result.safetyBroken, ...result.livenessBroken][0];
  }
}
console.log(JSON.stringify({ seed, broken: broken ?? null }));
