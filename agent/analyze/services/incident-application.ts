import type { Incident } from '../../../model/incident.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { servicesBehind } from './service-graph.ts';

/** The application to which an incident belongs; its own id if it concerns no workload. */
export function applicationOfIncident(monitor: Monitor, { id, entity }: Incident): string {
  const [workloadId] = monitor.inventory ? servicesBehind(topologyOf(monitor.inventory), entity) : [];
  return workloadId === undefined ? id : applicationOf(monitor, workloadId);
}
