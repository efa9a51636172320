import type { CommandObservation } from '../../model/observation.ts';
import { resourceKindOf, resourceType } from '../../model/prediction/resource.ts';
import { sliNameOfProbe } from '../../model/telemetry/sli.ts';
import type { CommandResults } from './command-results.ts';
import { keepGaugeReading } from './gauge-climb.ts';
import type { Monitor } from './monitor.ts';
import { isGaugeSampled } from './resources/ingest-usage.ts';
import { ingestWork } from './slis/ingest-work.ts';

const healthyOutputsMax = 3;

/** Keeps the result of an accepted command, counts a probe's run as work, and passes a gauge's reading to the predictor. */
export function ingestCommandRun(monitor: Monitor, run: CommandObservation): void {
  const { name, list, result } = run;
  if (result === 'withdrawn') {
    monitor.commands.delete(name);
    for (const sli of monitor.work.list())
      if (sli.isCommand && sli.name === sliNameOfProbe(name)) monitor.work.remove(sli.id);
    return;
  }
  const results = monitor.commands.get(name) ?? {
    last: run,
    healthy: [],
    readings: [],
    failingSinceMs: null,
    suspicion: null,
  };
  monitor.commands.set(name, results);
  keepGaugeReading(results, run);
  results.last = run;
  if (run.isHealthy) results.healthy = [...results.healthy, run].slice(-healthyOutputsMax);
  if (list === 'probes') countProbe(monitor, results);
  if (run.gauge && !isGaugeSampled(monitor, run)) addGaugeReading(monitor, run, run.gauge);
}

function countProbe(monitor: Monitor, results: CommandResults): void {
  const { name, result, source, entity, startedAtMs: fromMs, observedAtMs } = results.last;
  if (result === 'missing') results.suspicion = 'missing';
  if (result !== 'passed' && result !== 'failed') return;
  const hasPassed = result === 'passed';
  results.failingSinceMs = hasPassed ? null : (results.failingSinceMs ?? observedAtMs);
  if (hasPassed || results.suspicion === 'missing') results.suspicion = null;
  const measure = { name: sliNameOfProbe(name), source: 'probe', unit: 'probes', isCommand: true } as const;
  const counts = { good: Number(hasPassed), bad: Number(!hasPassed) };
  ingestWork(monitor, { kind: 'work', source, entity, measure, fromMs, observedAtMs, ...counts }, 'queried');
}

function addGaugeReading(monitor: Monitor, run: CommandObservation, gauge: { used: number; limit: number }): void {
  const { name, source, observedAtMs, instanceId, entity: workload } = run;
  const entity = instanceId === undefined ? workload : ({ kind: 'instance', id: instanceId } as const);
  // A gauge that is named `disk` must not replace what the engine measures. Slots and pools are full at every peak, so
  // only a lasting growth is a reason to warn.
  const type = resourceType(resourceKindOf(name) ? `${name}-gauge` : name, { fullRatio: null });
  const about = { source, observedAtMs, entity, workloadId: workload.id, type, part: null };
  monitor.resources.push({ reading: { kind: 'resource', role: 'usage', ...about, ...gauge }, isQueried: true });
}
