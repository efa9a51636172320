import type { ApplicationWork, SliStatus } from '../../../model/telemetry/application-work.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { type Application, listApplications } from '../../monitor/slis/applications.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { unmeasuredAmong } from '../activity/unmeasured.ts';
import { callersOf } from '../services/service-graph.ts';
import { applicationStateOf } from './application-state.ts';
import { readSli, type SliReading } from './read-sli.ts';

const worstFirst = { bad: 0, good: 1, unknown: 2 } as const;

/** The work of every application, for screens and pages; the worst first. */
export function readApplications(
  monitor: Monitor,
  nowMs: number,
  applications: readonly Application[] = listApplications(monitor),
): ApplicationWork[] {
  if (monitor.observedInventory === null) return [];
  const topology = topologyOf(monitor.observedInventory);
  const isInner = ({ sli }: SliReading) => Number(callersOf(topology, sli.workloadId).length > 0);
  const read = applications.map(({ name, workloadIds, slis }) => {
    const readings = slis
      .map((sli) => readSli({ monitor, topology, nowMs }, sli))
      .sort(
        (a, b) =>
          worstFirst[a.state] - worstFirst[b.state] ||
          Number(b.sli.isTrusted) - Number(a.sli.isTrusted) ||
          isInner(a) - isInner(b),
      );
    const unmeasuredIds = unmeasuredAmong({ monitor, topology, nowMs }, workloadIds, slis);
    const state = applicationStateOf(readings);
    return {
      name,
      workloadIds,
      state,
      slis: readings.map(statusOf),
      ...(unmeasuredIds.length > 0 && { unmeasuredIds }),
    };
  });
  return read.sort((a, b) => worstFirst[a.state] - worstFirst[b.state]);
}

function statusOf({ sli, state, reason, counts, sinceMs }: SliReading): SliStatus {
  return { ...sli, state, reason, counts: { good: Math.round(counts.good), bad: Math.round(counts.bad) }, sinceMs };
}
