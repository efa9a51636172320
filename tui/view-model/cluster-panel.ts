import type { Instance, Inventory } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { percentText } from '../../model/text.ts';
import type { InstanceAvailability } from './health.ts';
import type { UiSnapshot } from './ui-snapshot.ts';

export interface ClusterPanelEntry {
  readonly key: string;
  readonly units: string;
  readonly up: InstanceAvailability;
  /** Keys of the entities that this row covers, such as a workload and its instances. */
  readonly entities: ReadonlySet<string>;
}

export function clusterPanelEntries(inventory: Inventory): ClusterPanelEntry[] {
  const isUp = (instance: Instance) => instance.state === 'running' && instance.ready !== false;
  const members = Map.groupBy(inventory.instances, ({ workloadId }) => workloadId);
  const workloads = inventory.workloads.map((workload): ClusterPanelEntry => {
    const own = members.get(workload.id) ?? [];
    const up = own.filter(isUp).length;
    const entities = new Set([`workload/${workload.id}`, ...own.map(({ id }) => `instance/${id}`)]);
    return {
      key: `workload/${workload.id}`,
      units: `${up}/${workload.desired}`,
      up: up >= workload.desired ? 'all' : up > 0 ? 'some' : 'none',
      entities,
    };
  });
  const groups = inventory.replicaGroups.map((group): ClusterPanelEntry => {
    const online = group.members.filter((member) => member.online && member.inSync).length;
    const entities = new Set([`replica-group/${group.id}`]);
    return {
      key: `replica-group/${group.id}`,
      units: t`${online}/${group.members.length} sync`,
      up: online === group.members.length ? 'all' : online >= group.quorum ? 'some' : 'none',
      entities,
    };
  });
  const queues = inventory.queues.map(
    ({ id }): ClusterPanelEntry => ({ key: `queue/${id}`, units: '', up: 'all', entities: new Set([`queue/${id}`]) }),
  );
  return [...workloads, ...groups, ...queues];
}

export function sloNote({ status }: UiSnapshot): string {
  return renderForDisplay(status?.slos ?? [])
    .map(({ sloId, good, budgetRatio, budgetUnknown, why = t`not measured` }) => {
      const sloState = good === null ? why : good ? t`good` : t`BURNING`;
      return t`SLO ${sloId} ${sloState}, budget ${budgetUnknown ? t`unknown` : percentText(Math.max(0, budgetRatio))}`;
    })
    .join('; ');
}
