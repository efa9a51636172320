import { type AgentOptions, createAgentState } from '../../agent/agent-state.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { Collector, Notifier } from '../../agent/ports.ts';
import { type AgentShell, createAgentShell } from '../../agent/shell.ts';
import type { Observation } from '../../model/observation.ts';
import type { AgentRecord } from '../../model/record.ts';
import { inlineTwin } from '../../sim/twin/inline-twin.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { memoryKillSwitch } from '../../stores/kill-switch-file.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { commandSource } from '../commands/command-runner.ts';
import { discardingJournal } from './discarding-journal.ts';
import type { SourceBatch } from './past-polls.ts';

export interface ReplayAgentOptions {
  /** As the daemon would have them. */
  readonly agent: AgentOptions;
  readonly policy: Policy;
  readonly startMs: number;
  /** Interval between two replayed samples. */
  readonly stepMs: number;
  readonly onRecord: (record: AgentRecord) => void;
}

/** The real agent running on historical data, with collectors but no actuators. */
export interface ReplayAgent {
  readonly shell: AgentShell;
  /** Advances virtual time to just before `atMs`. */
  advanceTo(atMs: number): void;
  /** Feeds each source's observations for `atMs`, and advances to that time. */
  feed(atMs: number, batches: readonly SourceBatch[]): void;
  end(): void;
}

/**
 * Interval of the control loop while a signal awaits confirmation or an incident is new, in ms. The usual interval, a
 * minute or more, is too long for checks that wait a few seconds.
 */
const fineStepMs = 5_000;
/** Lease lifetime in a replay. It is long, because the lease is renewed only once per replay step. */
const leaseTtlMs = 3_600_000;
/** How long an incident counts as new, in ms. By then it has been diagnosed and planned for. */
const newForMs = 300_000;

/** Builds an agent that runs on past telemetry, with the trust that each source has in the daemon. It only observes. */
export function createReplayAgent(options: ReplayAgentOptions): ReplayAgent {
  const { startMs, stepMs, policy, agent } = options;
  const kernel = new SimulationKernel(startMs);
  const emitters = new Map<string, (batch: readonly Observation[]) => void>();
  const shell = createAgentShell(
    createAgentState({ ...agent, advice: null }, { ...policy, mode: 'observe' }),
    {
      clock: kernel,
      timer: kernel,
      collectors: [...agent.integrations.map(({ name }) => name), commandSource].map((name) =>
        replayCollector(name, emitters),
      ),
      actuators: [],
      journal: discardingJournal(),
      lease: memoryLease(),
      killSwitch: memoryKillSwitch(),
      notifiers: [noopNotifier],
      twin: inlineTwin(kernel, kernel, new RandomStreams(1).of('twin')),
      model: null,
      models: null,
    },
    {
      holder: 'replay',
      tickMs: fineStepMs,
      tickMultiplier: () => (needsFineSteps(shell, kernel.nowMs()) ? 1 : ticksUntilNext(kernel.nowMs(), stepMs)),
      leaseTtlMs,
      onRow: ({ record }) => options.onRecord(record),
      onStale: (why) => {
        throw new Error(`time runs forward in a replay: ${why}`);
      },
      onProblem: () => {},
    },
  );
  shell.agent.analysis.forecasts.shouldPersist = false;
  shell.start();
  return {
    shell,
    // Stop 1 ms early, so that the tick at `atMs` sees that time's observations.
    advanceTo: (atMs) => kernel.runUntilMs(atMs - 1),
    feed(atMs, batches) {
      for (const { source, observations, isPushed } of batches)
        if (isPushed) shell.push({ type: 'observed', source, from: source, trust: 'pushed', observations });
        else emitters.get(source)?.(observations);
      kernel.runUntilMs(atMs);
    },
    end: () => shell.stop(),
  };
}

function replayCollector(name: string, emitters: Map<string, (batch: readonly Observation[]) => void>): Collector {
  return {
    name,
    start: (emit) => void emitters.set(name, emit),
    stop: () => void emitters.delete(name),
    readFacts: (_, done) => done({ ok: false, code: 'PAST', message: 'a replay cannot refresh past data' }),
  };
}

/** Reports every notification as delivered without sending it. */
const noopNotifier: Notifier = { name: 'replay', notify: (_, done) => done(true, '') };

function needsFineSteps({ agent }: AgentShell, nowMs: number): boolean {
  const { tracks, incidents } = agent.analysis;
  for (const { signal } of tracks.values()) if (signal === null) return true;
  for (const { incident } of incidents.cases.values()) if (nowMs - incident.openedAtMs < newForMs) return true;
  return false;
}

const ticksUntilNext = (nowMs: number, stepMs: number): number => (stepMs - (nowMs % stepMs)) / fineStepMs;
