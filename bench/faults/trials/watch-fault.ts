import { dirname } from 'node:path';
import { systemTime } from '../../../daemon/system-clock.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { startRepeatingTask } from '../../../net/repeat.ts';
import type { AgentProcess } from '../../../test/e2e/fixture/agent.ts';
import { homeostatIn } from '../../../test/e2e/fixture/approving-owner.ts';
import { attemptsOf } from '../journal.ts';
import type { Run } from '../run.ts';
import type { Trial } from './catalogue.ts';
import { courseOf } from './course.ts';
import { requestToApprove } from './on-call.ts';
import { isDecided } from './schedule.ts';

const recordsSince = ({ records }: AgentProcess, fromMs: number, ...types: AgentRecord['type'][]) =>
  types.flatMap((type) => records(type)).filter(({ atMs }) => atMs >= fromMs);

export const attemptsSince = (agent: AgentProcess, fromMs: number) =>
  attemptsOf(recordsSince(agent, fromMs, 'plan', 'action', 'outcome'));

/** A person who is asleep at `fromMs`, and approves by the rule of `requestToApprove`. */
export function startOnCall(agent: AgentProcess, fromMs: number): Disposable {
  const answer = async () => {
    const request = requestToApprove(recordsSince(agent, fromMs, 'notification', 'approval'));
    if (request === undefined) return;
    const { id, planHash } = request;
    await homeostatIn(dirname(agent.stateDir), 'approve', id, '--confirm', id, '--plan', planHash);
  };
  return { [Symbol.dispose]: startRepeatingTask({ ...systemTime, intervalMs: 3_000 }, answer).end };
}

/** Keeps the account until the fault's result is decided. Only what the agent has done since `fromMs` counts. */
export const watchFault = (run: Run, agent: AgentProcess, trial: Trial, faultAtMs: number, fromMs = 0): Promise<void> =>
  run.watch(Infinity, () => {
    const made = attemptsSince(agent, fromMs);
    return isDecided(trial, courseOf(run.account, faultAtMs), {
      isBusy: made.some(({ isOver }) => !isOver),
      lastActedMs: Math.max(0, ...made.map(({ lastActedAtMs }) => lastActedAtMs - faultAtMs)),
    });
  });
