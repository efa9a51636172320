import { steadyMsMin } from '../../../model/outcome.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import type { ServiceScope } from '../services/readings.ts';
import { measuredAfterMs, settlesMs } from '../services/repair-aftermath.ts';
import { withAllCallees } from '../services/service-graph.ts';
import { rolloutSeenWithinMs } from '../services/symptoms.ts';
import { slisBeside } from '../slis/bad-work.ts';
import { readSli } from '../slis/read-sli.ts';

/** Whether what happened between a change and a fault speaks for the change. */
export const isClearedByEvents = (
  scope: ServiceScope,
  workloadIds: readonly string[],
  effectAtMs: number,
  onsetMs: number,
): boolean =>
  onsetMs >= effectAtMs + measuredAfterMs &&
  (ranWellAfter(scope, workloadIds, effectAtMs, onsetMs) ||
    didDependencyStop(scope, workloadIds, effectAtMs, onsetMs) ||
    ranWellAfterUndo(scope, workloadIds, effectAtMs, onsetMs));

/** A change that was taken back has ended its harm once the work is good again. What fails after that is another fault. */
const ranWellAfterUndo = (
  scope: ServiceScope,
  workloadIds: readonly string[],
  effectAtMs: number,
  onsetMs: number,
): boolean =>
  (scope.topology.inventory.recordedChanges ?? []).some(
    ({ workloadIds: changedIds, atMs, ended }) =>
      ended?.how === 'taken-back' &&
      atMs <= effectAtMs + rolloutSeenWithinMs &&
      effectAtMs < ended.atMs &&
      ended.atMs + steadyMsMin <= onsetMs &&
      changedIds.some((id) => workloadIds.includes(id)) &&
      ranWellAfter(scope, workloadIds, ended.atMs, onsetMs),
  );

/** A dependency that went down right before the fault, and well after the change, is the nearer cause. */
function didDependencyStop(
  { topology }: ServiceScope,
  workloadIds: readonly string[],
  effectAtMs: number,
  onsetMs: number,
): boolean {
  const fromMs = Math.max(effectAtMs + measuredAfterMs, onsetMs - measuredAfterMs);
  // A restart is dated by its end. A later one may be an attempt at a repair.
  const isAtOnset = (atMs: number | null) => atMs !== null && atMs >= fromMs && atMs <= onsetMs + settlesMs;
  return (
    [...withAllCallees(topology, workloadIds)]
      .filter((id) => !workloadIds.includes(id))
      .flatMap((id) => topology.instancesOfWorkload.get(id) ?? [])
      // A release may be what fills its dependency's memory.
      .filter(({ exits }) => exits.at(-1)?.reason !== 'out-of-memory')
      .some(({ exits, startedAtMs }) => isAtOnset(startedAtMs) || exits.some(({ atMs }) => isAtOnset(atMs)))
  );
}

/** Whether good work was counted through these workloads after a change took effect, and no bad, before a fault began. */
function ranWellAfter(
  scope: ServiceScope,
  workloadIds: readonly string[],
  effectAtMs: number,
  onsetMs: number,
): boolean {
  const then = { ...scope, nowMs: Math.min(onsetMs, effectAtMs + measuredAfterMs) };
  const query = { sinceMs: effectAtMs, onsetMs: effectAtMs };
  const collected = slisBeside(scope, workloadIds).filter((sli) => !isPushedSli(sli));
  const trusted = collected.filter(({ isTrusted }) => isTrusted);
  // A log may clear a change only where no better count shows the fault.
  const slis = trusted.some((sli) => readSli(scope, sli, { onsetMs }).state === 'bad') ? trusted : collected;
  if (slis.some((sli) => readSli(then, sli, query).state === 'bad')) return false;
  // A measure that stays good through the fault may not pass through the change, unless it is the workload's own.
  const tells = (sli: Sli) =>
    readSli(scope, sli, { onsetMs }).state === 'bad' ||
    (workloadIds.includes(sli.workloadId) && sli.source !== 'probe' && onsetMs - then.nowMs >= measuredAfterMs);
  return slis.some((sli) => tells(sli) && readSli(then, sli, query).state === 'good');
}
