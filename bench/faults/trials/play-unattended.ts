import { minuteMs } from '../../../model/time.ts';
import { type CallDelays, seededDelays } from '../slow-proxy.ts';
import type { Trial } from './catalogue.ts';
import { leadInAndInject } from './schedule.ts';
import { playSecondTime, type SecondTime } from './second-time.ts';
import { attemptsSince, startOnCall, watchFault } from './watch-fault.ts';
import { type Played, type PlayOptions, playWithAgent } from './with-agent.ts';

const operationIntervalMs = 2.5 * minuteMs;
const slowSpellMs = 5 * minuteMs;

export const playUnattended = (
  trial: Trial,
  options: PlayOptions,
  { hasOnCall = false, hasSecondTime = false } = {},
): Promise<Played<SecondTime | null>> =>
  playWithAgent(trial, options, async (run, agent) => {
    using onCall = new DisposableStack();
    if (hasOnCall) onCall.use(startOnCall(agent, 0));
    const faultAtMs = await leadInAndInject(run, trial, options.leadInMs, () => attemptsSince(agent, 0).length > 0);
    await watchFault(run, agent, trial, faultAtMs);
    onCall.dispose();
    return hasSecondTime ? playSecondTime(run, agent, trial, faultAtMs) : null;
  });

/** The stack's harmless operations in turn. They go on through a spell of slow engine, which begins halfway. */
export function playHealthy(trial: Trial, options: PlayOptions, spanMs: number): Promise<Played> {
  let slowFromMs = Infinity;
  const [slow, prompt] = [seededDelays(trial.stack.seed), seededDelays(0, async () => {})];
  const isSlow = () => Date.now() >= slowFromMs && Date.now() < slowFromMs + Math.min(slowSpellMs, spanMs / 4);
  const delays: CallDelays = () => (isSlow() ? slow() : prompt());
  return playWithAgent(trial, { ...options, delays }, async (run) => {
    const endsAtMs = Date.now() + spanMs;
    slowFromMs = endsAtMs - spanMs / 2;
    await run.watch(Date.now() + options.leadInMs);
    while (Date.now() < endsAtMs) {
      for (const command of trial.truth.operations) {
        if (Date.now() >= endsAtMs) break;
        await run.stage.copy.shell(command);
        await run.watch(Math.min(endsAtMs, Date.now() + operationIntervalMs));
      }
    }
  });
}
