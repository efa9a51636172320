import type { IncidentSummary } from '../../views/incident.ts';
import type { ReceivedMessage } from './stage.ts';
import type { Watched } from './watch.ts';

/** What one storm did. Messages and incidents include those from before it. */
export interface StormResult {
  readonly description: string;
  readonly struck: readonly string[];
  readonly struckAtMs: number;
  readonly calm: Watched;
  readonly storm: Watched;
  /** Null if it was not repaired while it was watched. */
  readonly repairedS: number | null;
  readonly approvals: number;
  readonly restarts: number;
  readonly messages: readonly ReceivedMessage[];
  /** Null if the agent did not answer. */
  readonly incidents: readonly IncidentSummary[] | null;
}

export interface Goal {
  readonly goal: string;
  readonly figure: string;
  readonly isMet: boolean;
}

const exactly = (goal: string, count: number | undefined, wanted: number): Goal => ({
  goal,
  figure: String(count ?? 'unknown'),
  isMet: count === wanted,
});

export const isPage = ({ kind = 'page' }: ReceivedMessage): boolean => kind === 'page';

const incidentsOf = ({ incidents }: StormResult) => incidents?.filter(({ resolution }) => resolution !== 'merged');

/** The incidents that opened before the storm, and the subjects of the others that the storm did not reach. */
function falseFaultsOf(result: StormResult): string[] | undefined {
  const isStruck = (id: string) => result.struck.some((one) => id === one || id.startsWith(`${one}-`));
  return incidentsOf(result)?.flatMap(({ id, entity, openedAtMs, storm }) =>
    openedAtMs < result.struckAtMs ? [id] : (storm?.workloads ?? [entity]).filter((one) => !isStruck(one)),
  );
}

export function kubernetesGoals(result: StormResult): Goal[] {
  const { agent, 'kube-controller-manager': manager } = result.storm.costs;
  const [cpu, memory] = [agent!.cores / manager!.cores, agent!.peakMiB / manager!.peakMiB];
  const pages = result.messages.filter(isPage).length;
  const neededNobody = pages === 0 && result.repairedS !== null && result.messages.length > 0;
  return [
    exactly('one incident', incidentsOf(result)?.length, 1),
    { goal: 'one page, or a repair and a notice', figure: `pages: ${pages}`, isMet: pages === 1 || neededNobody },
    exactly('no restart of the agent', result.restarts, 0),
    { goal: "at most half of kube-controller-manager's CPU", figure: `${cpu.toFixed(2)} times`, isMet: cpu <= 0.5 },
    { goal: "at most kube-controller-manager's memory", figure: `${memory.toFixed(2)} times`, isMet: memory <= 1 },
  ];
}

export function dockerGoals(result: StormResult): Goal[] {
  const { repairedS, storm, calm } = result;
  const used = Math.max(storm.calls!.used, calm.calls!.used);
  return [
    { goal: 'all are repaired', figure: repairedS === null ? 'no' : `after ${repairedS} s`, isMet: repairedS !== null },
    // The agent makes no call beyond its budget, so to reach it is to have run out.
    {
      goal: `fewer than ${storm.calls!.budget} calls a minute`,
      figure: String(used),
      isMet: used < storm.calls!.budget,
    },
    exactly('no false incident', falseFaultsOf(result)?.length, 0),
  ];
}
