import { threadedTwin } from '../../../sim/twin/threaded-twin.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { observedRun } from './observed-run.ts';

/** Rehearses one plan, after which the process should exit by itself. */
const watched = observedRun({});
watched.runTo(4);
// Keeps the process alive until the result arrives, as the loop does in a daemon.
const alive = setInterval(() => {}, 1_000);
threadedTwin().rehearse([scalePlan({})], watched.snapshot(), () => {
  clearInterval(alive);
  process.stdout.write('rehearsed\n');
});
