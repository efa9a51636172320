import { isAbsolute, join } from 'node:path';
import { startSteppedSimulation } from '../../chaos/run.ts';
import { builtInPlaybooksFolder, loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { AgentCommand } from '../../model/command.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import { approvalsView } from '../../views/approvals.ts';

export type Night = Awaited<ReturnType<typeof playNight>>;

/** The one approver of the example's policy. */
export const onCall = { id: 'token:local', via: 'cli' } as const;

const examplePolicy = join(packageRoot(), 'examples/simulated-cluster/policy.yaml');

/**
 * Plays a scenario in virtual time. Nobody answers, except that in `outage` the restart of broker-2 is rejected at
 * minute 5.
 * @param scenario a name in `bad-night/`, or an absolute path
 */
export async function playNight(scenario: string, minute: number, { policy = examplePolicy, seed = 1 } = {}) {
  const loaded = loadAgentFiles({ policy, playbooks: [builtInPlaybooksFolder()] });
  const read = readScenario(isAbsolute(scenario) ? scenario : join(import.meta.dirname, `bad-night/${scenario}.yaml`));
  if (!loaded.ok || !read.ok) throw new Error(JSON.stringify(loaded.ok ? read : loaded));
  const run = startSteppedSimulation(read.scenario, seed, { ...loaded.files, someoneCanAnswer: true });
  const startMs = run.nowMs();
  // A command is answered by a step, and a proposal only after its rehearsal.
  const submit: AgentApi['submit'] = async (request) => {
    const answer = run.api.submit(request);
    for (let stepMs = 1; !run.isOver(); stepMs = 100) {
      run.advanceTo(run.nowMs() + stepMs);
      if (await Promise.race([answer, new Promise<void>((done) => setImmediate(done))])) break;
    }
    return answer;
  };
  const send = (command: AgentCommand) => submit({ idempotencyKey: crypto.randomUUID(), person: onCall, command });
  const advance = (to: number) => run.advanceTo(Math.max(run.nowMs(), startMs + to * 60_000));
  let rejects = scenario === 'outage';
  const playTo = async (to: number) => {
    if (rejects && to >= 5) {
      rejects = false;
      advance(5);
      for (const { id, planHash } of approvalsView(run.api.knowledge(), run.nowMs()))
        await send({ type: 'answer', decisionId: id, planHash, answer: 'deny', reason: null });
    }
    advance(to);
  };
  await playTo(minute);
  const api: AgentApi = { ...run.api, submit };
  return { api, startMs, nowMs: () => run.nowMs(), playTo, send };
}
