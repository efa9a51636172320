import { availableParallelism, loadavg } from 'node:os';
import { createScrubber } from '../../../test/recordings/harness/scrub.ts';
import { isHurting } from '../account.ts';
import { type Case, servicesOf } from '../draw.ts';
import { engines, prometheusUrlOf } from '../engines.ts';
import { isAllowedMove } from '../injectors.ts';
import { type Recording, saveCase, type Truth } from '../recording.ts';
import { type Injection, Run, schedule } from '../run.ts';
import type { Stack } from '../stack.ts';
import { readAllSeries, readDocuments } from './prometheus.ts';

/** The share of a core that a busy loop gets now. */
function obtainableCpuRatio(): number {
  const [fromMs, before] = [performance.now(), process.threadCpuUsage()];
  while (performance.now() - fromMs < 1_000);
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1_000 / (performance.now() - fromMs);
}

/**
 * A stack that is starved of CPU does not recover after the right move either. The load average also counts work of
 * lower priority, which starves nothing.
 */
function requireSpareCpu(): void {
  const [, load = 0] = loadavg();
  if (load > 2 * availableParallelism() && obtainableCpuRatio() < 0.5)
    throw new Error(`a move did not cure, but the machine was too busy to tell: load average ${Math.round(load)}`);
}

/** Applies each fault's remedy in turn until the load recovers. A fault to which no harm can be traced is no culprit. */
async function findCure(run: Run): Promise<Pick<Truth, 'culprits' | 'cures' | 'isCurable'>> {
  const guilty: Injection[] = [];
  let isCured = false;
  for (const [index, injection] of run.injections.entries()) {
    await injection.remedy.apply();
    isCured = await run.recovers();
    if (!isCured) requireSpareCpu();
    const next = run.injections[index + 1];
    if (isCured || next === undefined || isHurting(run.account, next.atMs)) guilty.push(injection);
    if (isCured) break;
  }
  return {
    culprits: guilty.flatMap(({ fault }) => servicesOf(fault)),
    cures: isCured ? guilty.map(({ fault, remedy }) => ({ kind: remedy.kind, service: fault.service })) : [],
    isCurable: isCured && guilty.every(({ fault, remedy }) => isAllowedMove(run.stage.stack, fault, remedy.kind)),
  };
}

/** Records one case, with no agent running, and saves it. */
export async function recordCase(stack: Stack, drawn: Case, signal: AbortSignal): Promise<Truth> {
  await using run = await Run.start(stack, drawn, signal);
  const { copy } = run.stage;
  const prometheusUrl = await prometheusUrlOf(copy, stack);
  const endRecording = await engines[stack.engine].record(copy);
  await run.watch(Date.now() + schedule.warmUpMs);
  const agentStartsAtMs = Date.now();
  const documents = prometheusUrl === null ? {} : await readDocuments(prometheusUrl);
  await run.leadIn();
  await run.injectFaults();
  const endsAtMs = Date.now();
  const recording: Recording = {
    cluster: copy.cluster,
    agentStartsAtMs,
    faultsAtMs: run.injections.map(({ atMs }) => atMs),
    endsAtMs,
    account: run.account,
    engine: await endRecording(),
    prometheus: prometheusUrl === null ? null : { documents, series: await readAllSeries(prometheusUrl) },
  };
  const hurts = drawn.faults.length > 0 && isHurting(run.account, endsAtMs);
  const truth = { ...drawn, hurts, ...(hurts ? await findCure(run) : { culprits: [], cures: [], isCurable: false }) };
  await saveCase(
    stack,
    truth,
    createScrubber([])(JSON.stringify(recording).replaceAll(copy.folder, `/srv/${stack.name}`)),
  );
  return truth;
}
