import { recentMs } from '../../analyze/services/readings.ts';
import type { ProgramRule } from '../../monitor/logs/program-logs.ts';
import type { EvidenceCase } from './evidence-case.ts';

/**
 * The faults of data stores that a workload's log shows now, apart from those that clients cause by holding locks or
 * connections. The lines count before they have lasted long enough to raise a signal.
 */
export function storeFaultsLoggedBy(id: string, { monitor, nowMs }: EvidenceCase): ProgramRule[] {
  const runs = [...(monitor.programs.services.get(`workload/${id}`)?.runs.values() ?? [])];
  return runs
    .flatMap(({ rule, last }) => (nowMs - last.atMs < recentMs ? rule : []))
    .filter(({ profile, blames, heldByClients }) => profile.holdsData && blames === 'program' && !heldByClients);
}
