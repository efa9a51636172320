import type { Clock, Timer, Twin } from '../../agent/ports.ts';
import type { RandomStream } from './kernel/random.ts';
import { rehearsePlans } from './rehearse.ts';

/** Range of the artificial response delay, which mimics a twin that runs in another thread. */
const answersAfterMs = { least: 50, most: 400 } as const;

/** Rehearses in the caller's thread and responds after a seeded random delay, so that runs are deterministic. */
export function inlineTwin(clock: Clock, timer: Timer, random: RandomStream): Twin {
  return {
    rehearse(plans, snapshot, done) {
      const rehearsals = rehearsePlans(plans, snapshot);
      const tookMs = Math.round(random.between(answersAfterMs.least, answersAfterMs.most));
      timer.setAt(clock.nowMs() + tookMs, () => done(rehearsals));
    },
  };
}
