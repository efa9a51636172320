import type { Collector } from '../../agent/ports.ts';
import type { CommandObservation } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { isSimInstanceHealthy, simInstancesOf } from '../cluster/instances.ts';
import { trueMetricValue } from '../cluster/measure.ts';
import type { ScenarioCommands } from '../scenario/commands-file.ts';
import type { SimWorld } from '../world.ts';

const source = 'accepted-commands';
const everyMs = 15_000;
const probeTimeoutMs = 20_000;

type Entry = ScenarioCommands['probes'][number];
type Result = Pick<CommandObservation, 'result'> & Partial<CommandObservation>;

/** Plays a scenario's probes, inspections and gauges. They read the true state, as a command inside a container does. */
export function simCommandCollector(world: SimWorld, { probes, inspections, gauges }: ScenarioCommands): Collector {
  const { state, truth, clock, timer } = world;
  const counted = new Map<string, { good: number; bad: number }>();
  const probe = ({ name, workload }: Entry): Result => {
    const members = simInstancesOf(state, workload);
    const now = { good: sum(members.map(({ completed }) => completed)), bad: sum(members.map(({ errors }) => errors)) };
    const before = counted.get(name) ?? now;
    counted.set(name, now);
    const queueId = state.workloads.get(workload)?.spec.consumes;
    const waitMs = queueId ? trueMetricValue(state, { kind: 'queue', id: queueId }, 'queue.oldest_age') : 0;
    const works =
      members.some((member) => isSimInstanceHealthy(state, member)) &&
      now.bad - before.bad <= Math.max(0, now.good - before.good) &&
      (waitMs ?? 0) <= probeTimeoutMs;
    return { result: works ? 'passed' : 'failed', probe: { work: 'jobs', nextWithinMs: everyMs + probeTimeoutMs } };
  };
  const inspect = ({ prints, during }: ScenarioCommands['inspections'][number]): Result => {
    const live = truth.faults.filter((entry) => entry.state === 'live');
    const lines = live.map(({ fault }) => during[fault.kind]).find(Boolean) ?? prints;
    return { result: 'passed', lines, ...(clock.nowMs() <= world.startMs + everyMs && { isHealthy: true }) };
  };
  const gauge = ({ workload, metric, limit }: ScenarioCommands['gauges'][number]): Result => {
    const instanceId = simInstancesOf(state, workload)[0]?.id ?? '';
    const used = trueMetricValue(state, { kind: 'instance', id: instanceId }, metric);
    return used === null ? { result: 'failed' } : { result: 'passed', instanceId, gauge: { used, limit } };
  };
  const run = (list: CommandObservation['list'], { name, workload, purpose = name }: Entry, result: Result) => {
    const [observedAtMs, entity] = [clock.nowMs(), { kind: 'workload', id: workload } as const];
    const times = { startedAtMs: observedAtMs - 1_000, observedAtMs };
    return { kind: 'command', source, list, name, purpose, entity, lines: [], ...times, ...result } as const;
  };
  let cancel = () => {};
  return {
    name: source,
    start(emit) {
      const turn = () => {
        emit([
          ...probes.map((entry) => run('probes', entry, probe(entry))),
          ...inspections.map((entry) => run('inspections', entry, inspect(entry))),
          ...gauges.map((entry) => run('gauges', entry, gauge(entry))),
        ]);
        cancel = timer.setAt(clock.nowMs() + everyMs, turn);
      };
      cancel = timer.setAt(clock.nowMs() + everyMs, turn);
    },
    stop: () => cancel(),
    readFacts: (_, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
}
