import { fork } from 'node:child_process';
import { extname } from 'node:path';
import type { AgentState } from '../agent/agent-state.ts';
import type { Clock } from '../agent/ports.ts';
import { currentDisplayLanguage, type DisplayLanguage, t } from '../model/messages/language.ts';
import type { MeasuredCluster } from '../model/simulation/measured-cluster.ts';
import type { WhatIf, WhatIfQuestion, WhatIfResult } from '../model/simulation/risk.ts';
import { type PortableAgentFiles, portableAgentFiles } from './portable-agent-files.ts';

export interface WhatIfJob {
  readonly question: WhatIfQuestion;
  readonly cluster: MeasuredCluster;
  readonly files: PortableAgentFiles;
  readonly language: DisplayLanguage;
}

/** Counted from the question, so it includes the wait for an earlier one. */
const timeoutMs = 45_000;
const [heapMegabytesMin, heapMegabytesMax, overheadMegabytes] = [96, 512, 128];
const pendingMax = 3;
/** People who ask the same in different front ends get the same figures. */
const reuseMs = 30_000;

/** Answers what-if questions in one child process at a time, so that the control loop never waits for them. */
export function createWhatIf(
  agent: () => AgentState,
  measure: () => MeasuredCluster | null,
  clock: Clock,
  run = runInProcess,
): WhatIf {
  const answers = new Map<string, { untilMs: number; readonly result: Promise<WhatIfResult> }>();
  let last: Promise<unknown> = Promise.resolve();
  let pending = 0;
  return async (question) => {
    const {
      guard: { policy },
      options: { playbooks },
    } = agent();
    const language = currentDisplayLanguage();
    for (const [key, { untilMs }] of answers) if (untilMs <= clock.nowMs()) answers.delete(key);
    const key = JSON.stringify([question, language, policy.hash]);
    const known = answers.get(key);
    if (known) return known.result;
    if (pending >= pendingMax) return { ok: false, why: t`other simulations are running; ask again in a minute` };
    const cluster = measure();
    if (cluster === null) return { ok: false, why: t`no inventory of the cluster yet` };
    const job = { question, cluster, language, files: portableAgentFiles({ policy, playbooks }) };
    const signal = AbortSignal.timeout(timeoutMs);
    const why = t`the simulation did not finish; run homeostat chaos risks`;
    const result = last
      .then(() => run(job, signal))
      .catch(({ message }: Error): WhatIfResult => ({ ok: false, why: signal.aborted ? why : `${why} (${message})` }));
    const answer = { untilMs: Number.POSITIVE_INFINITY, result };
    answers.set(key, answer);
    pending += 1;
    last = result.then(() => {
      pending -= 1;
      answer.untilMs = clock.nowMs() + reuseMs;
    });
    return result;
  };
}

/** A thread would count against `ownLimits`, so that questions could slow the loop or end the agent. */
export async function runInProcess(job: WhatIfJob, signal: AbortSignal): Promise<WhatIfResult> {
  signal.throwIfAborted();
  // The child still shares the memory limit of the agent's container.
  const heapMegabytes = Math.min(heapMegabytesMax, Math.floor(process.availableMemory() / 2 ** 20) - overheadMegabytes);
  if (heapMegabytes < heapMegabytesMin) throw new Error('too little free memory');
  const child = fork(new URL(`../chaos/risks/what-if-process${extname(import.meta.url)}`, import.meta.url), {
    execArgv: [`--max-old-space-size=${heapMegabytes}`, '--max-semi-space-size=8'],
    serialization: 'advanced',
    stdio: 'ignore',
    signal,
  });
  const end = () => child.kill();
  process.once('exit', end);
  return new Promise<WhatIfResult>((resolve, reject) => {
    child.on('error', reject).once('message', (result) => resolve(result as WhatIfResult));
    child.once('close', (code, killedBy) => reject(new Error(`exit ${code ?? killedBy}`)));
    child.send(job);
  }).finally(() => {
    process.off('exit', end);
    end();
  });
}
