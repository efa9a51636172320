import { isTaintTolerated, matchesNodeChoice, nodeNameKey } from '../../model/cluster/placement.ts';
import type { ClusterNode, Instance } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import { writtenId, writtenLabels, writtenSize } from './notation.ts';
import type { Survey } from './survey.ts';

/** Stands for the machines that no integration reports. No written id can equal it. */
const unknownPlace = '%unknown';

export function placementEntries(survey: Survey, workloadId: string) {
  const { nodes } = survey.cluster.inventory;
  const own = survey.instancesOf(workloadId).toSorted((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));
  const instances = own.map(({ id, nodeId }) => ({
    id: writtenId(id),
    node: nodeId !== null && nodes.some((node) => node.id === nodeId) ? writtenId(nodeId) : unknownPlace,
  }));
  if (instances.length < survey.replicasOf(workloadId)) {
    instances.push({ id: `${writtenId(workloadId)}-${unknownPlace}`, node: unknownPlace });
    survey.leaveOut('workload', workloadId, t`its instances are unknown; add the integration that runs it`);
  }
  const allowed = nodes.filter((node) => own.some((instance) => mayRunOn(instance, node)));
  const { affinity, antiAffinity, spread, hostPorts, unchecked } = own[0]?.placement ?? {};
  if ([affinity, antiAffinity, spread, hostPorts, unchecked].some((rules) => rules?.length))
    survey.assume('workloads', workloadId, 'nodes', t`rules between instances, such as anti-affinity, are not applied`);
  const isConfined = allowed.length > 0 && allowed.length < nodes.length;
  return { instances, ...(isConfined && { nodes: allowed.map(({ id }) => writtenId(id)) }) };
}

function mayRunOn({ nodeId, placement, isRescheduled }: Instance, node: ClusterNode): boolean {
  if (node.id === nodeId) return true;
  if (node.cordoned || node.state !== 'ready') return false;
  if (placement === undefined) return isRescheduled === true;
  const labels = { ...node.labels, [nodeNameKey]: node.scheduling?.name ?? node.id };
  return (
    [placement.nodes, ...(placement.volumeNodes ?? [])].every(
      (choice) => !choice || matchesNodeChoice(choice, labels),
    ) && (node.scheduling?.taints ?? []).every((taint) => isTaintTolerated(taint, placement.tolerations ?? []))
  );
}

/** @param used the written ids of the nodes that have instances */
export function placeEntries(survey: Survey, used: ReadonlySet<string>) {
  const { inventory } = survey.cluster;
  const nodes = inventory.nodes.map((node) => nodeEntry(survey, node));
  if (used.has(unknownPlace) || nodes.length === 0) {
    nodes.push({ id: unknownPlace, zone: unknownPlace, cpuCores: 1_024, memory: '4TiB', labels: undefined });
    const why = t`it stands for machines that no integration reports`;
    survey.unmodelled.push({ target: `node/${unknownPlace}`, why }, { target: `zone/${unknownPlace}`, why });
  }
  const siteOf = new Map(inventory.zones.map(({ id, siteId }) => [writtenId(id), writtenId(siteId)]));
  const kindOf = new Map(inventory.sites.map(({ id, kind }) => [writtenId(id), kind]));
  const zones = [...new Set(nodes.map(({ zone }) => zone))].map((id) => ({ id, site: siteOf.get(id) ?? 'default' }));
  const sites = [...new Set(zones.map(({ site }) => site))].map((id) => ({ id, kind: kindOf.get(id) ?? 'core' }));
  return { sites, zones, nodes };
}

function nodeEntry(survey: Survey, { id, zoneId, scheduling, diskBytes, ...node }: ClusterNode) {
  const { cpu = node.cpuCores, memory = node.memoryBytes } = scheduling?.allocatable ?? {};
  for (const [key, size] of Object.entries({ cpuCores: cpu, memory }))
    if (!size) survey.assume('nodes', id, key, t`the engine does not report it; correct it in the file`);
  if (scheduling?.isPartlyWatched)
    survey.assume('nodes', id, 'id', t`other namespaces may take room on it; watch all namespaces`);
  return {
    id: writtenId(id),
    zone: writtenId(zoneId),
    cpuCores: cpu || 16,
    memory: memory ? writtenSize(memory) : '64GiB',
    ...(diskBytes ? { disk: writtenSize(diskBytes) } : {}),
    labels: writtenLabels(node.labels).labels,
  };
}
