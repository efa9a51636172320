import { idNamed, watchedByExporter } from '../../../model/cluster/entity-alias.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { WorkObservation } from '../../../model/observation.ts';
import { isLogSli, type Sli } from '../../../model/telemetry/sli.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { counterSubjectOf } from '../counter-subjects.ts';
import { indexInventory } from '../inventory-index.ts';
import type { Monitor } from '../monitor.ts';
import { queuesReadBy, topologyOf } from '../topology.ts';
import { applicationOf } from './applications.ts';
import { isLogTrusted, isSliEnabled } from './listed-slis.ts';
import { usersWorkOf } from './users-work.ts';

const pushedSuffix = ':pushed';

export const isPushedSli = ({ id, isTrusted }: Sli): boolean => !isTrusted && id.endsWith(pushedSuffix);

/**
 * @param showsSuccess false if the reporter has never shown a success; it then adds to an SLI, and begins none
 * @returns false if there was no room for it
 */
export function ingestWork(
  monitor: Monitor,
  observation: WorkObservation,
  trust: TrustLevel,
  showsSuccess = true,
): boolean {
  const { entity, measure, fromMs, observedAtMs: toMs, good, bad, reporter = entity.id } = observation;
  const { workloadId, ...instance } = subjectOfWork(monitor.observedInventory, observation, trust);
  if (workloadId === undefined || !isSliEnabled(monitor, workloadId, measure.name)) return true;
  const isPushed = trust === 'pushed';
  const sli: Sli = {
    // Pushed counts must never mix with trusted ones of the same name.
    id: `${workloadId}:${measure.name}${isPushed ? pushedSuffix : ''}`,
    name: measure.name,
    source: measure.source,
    unit: measure.source === 'slo' && readsTasks(monitor, workloadId) ? 'jobs' : measure.unit,
    application: applicationOf(monitor, workloadId),
    workloadId,
    isTrusted: !isPushed && (!isLogSli(measure) || isLogTrusted(monitor, workloadId, measure.name)),
    ...(measure.cannotConfirm && { cannotConfirm: true }),
    ...(measure.isCommand && { isCommand: true }),
    ...(measure.draft && { draft: measure.draft }),
    ...(measure.warning && { warning: measure.warning }),
  };
  if (!showsSuccess && !monitor.work.has(sli.id)) return true;
  const period = usersWorkOf(monitor, sli, { fromMs, toMs, good, bad, ...instance }, observation.rejected);
  if (sli.isTrusted && (sli.source === 'metric' || isLogSli(sli)))
    monitor.activity.addCountedWork(workloadId, toMs, good + bad);
  // Anybody may push counts, so those never show a failing route.
  if (observation.routes?.length && !isPushed && !monitor.work.hasCounted(sli.id, reporter, period))
    monitor.routes.add(monitor.work, sli, observation.routes, period, reporter);
  return monitor.work.add(sli, period, { reporter, isPushed });
}

/** An SLO does not say what its events are. */
const readsTasks = ({ observedInventory: inventory }: Monitor, workloadId: string): boolean =>
  inventory !== null && queuesReadBy(topologyOf(inventory), workloadId).some(({ kind }) => kind === 'task-queue');

/** Whose work was counted. The counters of an exporter or a relay describe another workload. */
function subjectOfWork(
  inventory: Inventory | null,
  { entity, measure, workloadId: fallbackId }: WorkObservation,
  trust: TrustLevel,
): { workloadId: string | undefined; instanceId?: string } {
  const instance = inventory && entity.kind === 'instance' && indexInventory(inventory).instances.get(entity.id);
  // A sender's scope is checked against the entity alone.
  const fallback = trust === 'pushed' ? undefined : fallbackId;
  const named = entity.kind === 'workload' ? entity.id : fallback;
  const listed = instance ? instance.workloadId : inventory && named && idNamed([inventory], 'workload', named);
  if (!inventory || !listed) return { workloadId: trust === 'engine' ? named : undefined };
  const described =
    measure.source === 'metric' && trust !== 'pushed'
      ? (watchedByExporter(inventory.edges).get(listed) ?? counterSubjectOf(inventory, listed, measure.name))
      : listed;
  return { workloadId: described, ...(instance && described === listed && { instanceId: instance.id }) };
}
