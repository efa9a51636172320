import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { LogLine, TrustLevel } from '../../../model/observation.ts';
import { accessLogName } from '../../../model/telemetry/sli.ts';
import { indexInventory, isInInventory } from '../inventory-index.ts';
import { isSourceSilent, type Monitor, telemetryStoreFor } from '../monitor.ts';
import { applicationOf } from './applications.ts';
import { ingestWork } from './ingest-work.ts';

export function countAccessLine(monitor: Monitor, line: LogLine, trust: TrustLevel, nowMs: number): void {
  const probeCount = (path: string, withinMs: number) =>
    monitor.unaskedUntilMs === Infinity ? 0 : probesReaching(monitor, line.entity, path, withinMs);
  const isKnownRoute = (route: string) => {
    const { observedInventory: inventory } = monitor;
    const workloadId = inventory && indexInventory(inventory).instances.get(line.entity.id)?.workloadId;
    return monitor.routes.has(`${workloadId ?? line.entity.id}:${accessLogName}`, route);
  };
  telemetryStoreFor(monitor, trust).accessLogs.observe(line, nowMs, { probeCount, isKnownRoute });
}

/** Each replica of a proxy passes its probes on to the services behind it. */
function probesReaching(monitor: Monitor, writer: EntityRef, path: string, withinMs: number): number {
  const { observedInventory: inventory, sliSettings } = monitor;
  let count = 0;
  for (const probe of sliSettings.probed) {
    if (inventory === null || probe.path !== path) continue;
    const { instances, workloads } = indexInventory(inventory);
    const own = instances.get(writer.id)?.workloadId ?? writer.id;
    const probed = workloads.get(idNamed([inventory], 'workload', probe.workload) ?? '');
    if (probed && applicationOf(monitor, probed.id) === applicationOf(monitor, own))
      count += Math.ceil(withinMs / probe.everyMs) * (probed.id === own ? 1 : probed.desired);
  }
  return count;
}

/** Adds the periods of access logs that have ended to the SLIs. */
export function ingestAccessLogs(monitor: Monitor, nowMs: number): void {
  const { observedInventory: inventory } = monitor;
  const isListed = (entity: EntityRef) => inventory !== null && isInInventory(entity, inventory);
  const isFollowed = (entity: EntityRef, source: string) => isListed(entity) && !isSourceSilent(monitor, source, nowMs);
  for (const work of monitor.accessLogs.take(nowMs, isFollowed)) {
    // A host's log file belongs to no workload, and is counted under the host's name.
    const kind = work.entity.kind === 'instance' ? 'instance' : 'workload';
    ingestWork(
      monitor,
      { ...work, entity: { kind, id: work.entity.id } },
      'engine',
      monitor.accessLogs.showsSuccess(work.entity),
    );
  }
  for (const work of monitor.pushed.accessLogs.take(nowMs, () => false))
    if (isListed(work.entity)) ingestWork(monitor, work, 'pushed', monitor.pushed.accessLogs.showsSuccess(work.entity));
}
