import { join } from 'node:path';
import type { ActionCall, EngineActionResponse } from '../../../agent/ports.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { planOf, SteppedExecution, startMs } from '../../agent/execute/stepped-execution.ts';
import { until } from '../fixture/until.ts';
import type { ComposeProject } from './compose-project.ts';
import { dockerDriver, type stateDirectory } from './docker-driver.ts';
import { type ProxiedCall, passOn, startFaultyProxy } from './faulty-proxy.ts';

interface FaultControls {
  /** Cuts the agent off for good. Its successor has only the journal and the state directory. */
  kill(): void;
  /** Settles when the action's deadline has passed. */
  readonly timedOut: Promise<unknown>;
  failAgain(times: number): void;
}

export const faults = {
  'fails three times': (call, { failAgain }) => [failAgain(2), call.fail()],
  'loses its answer': (call) => call.send().then(call.drop),
  'outlasts the deadline': (call, { timedOut }) => timedOut.then(() => passOn(call)),
  "is the agent's last": (call, { kill }) => call.send().then(kill),
} satisfies Record<string, (call: ProxiedCall, controls: FaultControls) => unknown>;

export interface Injection {
  readonly fault: keyof typeof faults;
  /** Counts the engine calls of the action from 0. */
  readonly at: number;
}

let lives = 0;

/**
 * Runs one step through the executor and the actuator, with a fault at one call.
 * @returns the first agent's calls, and the journal's actions
 */
export async function runFaultedStep(
  project: ComposeProject,
  state: ReturnType<typeof stateDirectory>,
  action: ActionSpec,
  injection?: Injection,
) {
  const calls: string[] = [];
  const [death, answered] = [Promise.withResolvers<null>(), Promise.withResolvers<void>()];
  const failing: string[] = [];
  const life = ++lives;
  const proxy = await startFaultyProxy(project.socketPath, join(project.folder, `${life}.sock`), (call) => {
    const controls: FaultControls = {
      kill: () => [proxy.close(), death.resolve(null)],
      timedOut: answered.promise,
      failAgain: (times) => failing.push(...Array(times).fill(call.line)),
    };
    if (calls.push(call.line) - 1 === injection?.at) return faults[injection.fault](call, controls);
    return failing.includes(call.line) ? [failing.pop(), call.fail()] : passOn(call);
  });
  const first = dockerDriver(project, state, proxy.socketPath);
  let driver = first;
  const timeoutMs = injection?.fault === 'outlasts the deadline' ? 5_000 : 60_000;
  const run = new SteppedExecution(planOf([{ action, undo: null, timeoutMs: 120_000 }]), { nowMs: Date.now() });
  const advance = async () => {
    await driver.see();
    const { phase } = run.at(Date.now() - startMs);
    if (phase === 'checking') run.tick(Date.now() - startMs).facts();
    const sent = run.requested('act').at(-1)?.action;
    if (sent === undefined || run.phase === null || run.phase === 'verifying') return true;
    const actionId = sent.id.replace('D-1', `D-${life}`);
    const call = { ...sent, actionId, generation: null, timeoutMs, mayWithdraw: true } as ActionCall;
    const answer = await new Promise<EngineActionResponse | null>((done) => {
      if (run.phase === 'acting') driver.actuator.apply(call, done);
      else driver.actuator.readBack(call, sent.atMs, done);
      if (driver === first) void death.promise.then(done);
    });
    answered.resolve();
    if (answer === null) {
      driver = dockerDriver(project, state);
      run.restart();
    } else run.answer(answer.status, answer);
    return false;
  };
  await until('the step ends', 240_000, advance, () => calls.join('\n'), 0).finally(proxy.close);
  return { calls, actions: run.records.filter((record) => record.type === 'action') };
}
