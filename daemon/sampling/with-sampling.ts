import type { Integration } from '../../agent/integration.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../../agent/monitor/subjects.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import { allowedLooks } from '../../config/looks.ts';
import { stateFiles } from '../../config/state-files.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { requestsIn } from '../../model/deadline.ts';
import type { Observation } from '../../model/observation.ts';
import { secondMs } from '../../model/time.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { callBudgetUsedUpMessage } from '../../net/rest-client.ts';
import { containerAccessOf } from '../container-access.ts';
import { lookTargetsOf } from '../looks/look-targets.ts';
import { configuredIntegrations, type IntegrationPorts, integrationEnvironmentOf } from '../open-integrations.ts';
import { createIntegrationIdPrefixer } from '../prefix-ids.ts';
import { runWithTimeout } from '../with-timeout.ts';
import { LimitDrafts } from './limit-drafts.ts';
import { type AskModel, LimitQuestions } from './limit-questions.ts';
import type { SampledAgent, SamplingPorts } from './ports.ts';
import { UsageSampler } from './usage-sampler.ts';
import { WorkloadReader } from './workload-reader.ts';

interface SamplingOptions {
  readonly config: Config;
  readonly integrations: readonly Integration[];
  /** Null while this process is not active. */
  acting(): SampledAgent | null;
  /** Null without a model. */
  readonly ask: AskModel | null;
  onProblem(problem: string): void;
}

const everyMs = { samples: secondMs, workloads: 3 * secondMs, questions: 15 * secondMs };
const readTimeoutMs = 30 * secondMs;
/** The polls of the engines come first. */
const callsRatioMax = 0.7;

/** Samples what can run out in each container, and finds its limits, for as long as an engine's collector runs. */
export function withSampling<Parts extends { readonly collectors: readonly Collector[] }>(
  parts: Parts,
  options: SamplingOptions,
  time: IntegrationPorts,
): Parts {
  const emitters = new Map<string, (batch: readonly Observation[]) => void>();
  const ports = samplingPortsOf(options, time, (sample) => emitters.get(sample.source)?.([sample]));
  let tasks: { end(): void }[] = [];
  const sampling = (inner: Collector): Collector => ({
    ...inner,
    start(emit, report) {
      inner.start(emit, report);
      emitters.set(inner.name, emit);
      if (tasks.length === 0) tasks = startTasks(options, time, ports);
    },
    stop() {
      emitters.delete(inner.name);
      if (emitters.size === 0) for (const task of tasks.splice(0)) task.end();
      inner.stop();
    },
  });
  return {
    ...parts,
    collectors: parts.collectors.map((one) => (ports.sources.includes(one.name) ? sampling(one) : one)),
  };
}

function startTasks(
  { config, ask, onProblem }: SamplingOptions,
  { clock, timer }: IntegrationPorts,
  ports: SamplingPorts,
) {
  // An agent that becomes active again has a new monitor, which has been told nothing yet.
  const partsOf = memoizeWeak((_: Monitor) => {
    const sampler = new UsageSampler(ports);
    return { sampler, reader: new WorkloadReader(ports, (id) => sampler.gapsOf(id)) };
  });
  const drafts = new LimitDrafts(stateFiles(config.stateDir).limits);
  // The question holds values from configuration files, which take this consent.
  const questions = ask && config.llm?.plans && config.llm.writesRepairs ? new LimitQuestions(ask, drafts) : null;
  const repeat = (intervalMs: number, work: (agent: SampledAgent) => Promise<unknown> | undefined) =>
    startRepeatingTask({ clock, timer, intervalMs }, async () => {
      const agent = ports.acting();
      if (agent !== null) await work(agent)?.catch(({ message }: Error) => onProblem(message));
    });
  return [
    // A container that hangs must not delay the others, so this does not wait for the samples.
    repeat(everyMs.samples, ({ monitor }) => void partsOf(monitor).sampler.startDue()),
    repeat(everyMs.workloads, ({ monitor }) =>
      partsOf(monitor).reader.readDue(monitor, [...monitor.programs.profiles, ...drafts.profiles()]),
    ),
    repeat(everyMs.questions, (agent) =>
      questions?.askNext(agent, partsOf(agent.monitor).reader.workloads.values(), clock.nowMs()),
    ),
  ];
}

export function samplingPortsOf(
  { config, integrations, acting }: Pick<SamplingOptions, 'config' | 'integrations' | 'acting'>,
  time: IntegrationPorts,
  emit: SamplingPorts['emit'],
): SamplingPorts {
  const { clock, calls, isStopped } = time;
  const engines = configuredIntegrations(config, integrations).flatMap(({ entry, integration }) => {
    const { program, files } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    const prefixer = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns) : null;
    return program ? { entry, program, files, prefixer, allowed: allowedLooks(entry) } : [];
  });
  const engineNamed = (source: string) => engines.find(({ entry }) => entry.name === source);
  const [targets, containerOf] = [
    lookTargetsOf(config, integrations, time),
    containerAccessOf(config, integrations, time),
  ];
  const read = async <Result>(request: (signal: AbortSignal) => Promise<Result>) => {
    if (!calls.take(requestsIn.read)) throw new Error(callBudgetUsedUpMessage());
    return runWithTimeout(time, readTimeoutMs, request);
  };
  return {
    clock,
    emit,
    sources: engines.map(({ entry }) => entry.name),
    acting: () => (isStopped?.() || calls.used() > callsRatioMax * calls.perMinute ? null : acting()),
    targetOf: (monitor, id) => (targets === null || isStopped?.() ? undefined : targets(monitor, id)),
    mayExec: (monitor, id) => containerOf(monitor, id) !== undefined,
    allowedIn: (source) => engineNamed(source)?.allowed ?? [],
    accessOf(monitor, source, id) {
      const [engine, known] = [engineNamed(source), entityNamesBySource(monitor, { kind: 'instance', id }).get(source)];
      if (engine === undefined || known === undefined || engine.entry.scope?.entities) return undefined;
      const [{ program, files }, subject] = [engine, engine.prefixer?.questioned(known) ?? known];
      return {
        program: () => read((signal) => program(subject, signal)),
        files: files && ((paths) => read((signal) => files(subject, paths, signal))),
      };
    },
  };
}
