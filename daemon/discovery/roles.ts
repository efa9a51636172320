import { answersRequests, type ServiceScope } from '../../agent/analyze/services/readings.ts';
import { calleesOf, callersOf } from '../../agent/analyze/services/service-graph.ts';
import {
  instanceProfilesOf,
  judgeRole,
  proxyAmong,
  type RoleJudgement,
  storeAmong,
} from '../../agent/guard/evidence/stateless.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { Workload } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { templated } from '../../model/statement.ts';
import type { JoinedScans } from './join-scans.ts';
import type { Stack, StackService } from './stack.ts';
import { finishedJobWordsOf } from './work-lines.ts';

export interface SuggestedRole extends Pick<RoleJudgement, 'role' | 'doubt'> {
  readonly id: string;
  readonly name: string;
  readonly why: string;
}

/** The role of each service of an application, with the reason. The monitor must already have the surveyed SLIs. */
export function suggestRoles(joined: JoinedScans, { services }: Stack): SuggestedRole[] {
  const { monitor, nowMs } = joined;
  if (monitor.inventory === null) return [];
  const scope = { monitor, topology: topologyOf(monitor.inventory), nowMs };
  return services.flatMap((service) => {
    const { id, name, isManaged, isInfrastructure, isWorker } = service;
    const workload = scope.topology.workloads.get(id);
    if (!workload || !isManaged || isInfrastructure) return [];
    const finishesJobs = isWorker || finishedJobWordsOf(joined, id) !== undefined;
    const judged = roleOf(service, workload, services, scope, finishesJobs);
    return { id, name, ...judged, why: renderStatement(judged.why) };
  });
}

const speaksHttp = (id: string, scope: ServiceScope): boolean =>
  answersRequests(scope, id) ||
  scope.monitor.work.list().some((sli) => sli.workloadId === id && sli.unit !== 'jobs' && !sli.isCommand);

/** The guard's judgement, with what only the view of the whole stack adds to it. */
function roleOf(
  { id, programs }: StackService,
  workload: Workload,
  services: readonly StackService[],
  scope: ServiceScope,
  finishesJobs: boolean,
): RoleJudgement {
  const clues = { countsRequests: speaksHttp(id, scope), finishesJobs, programs };
  const callees = services.filter((other) => calleesOf(scope.topology, id).includes(other.id));
  // A draft describes a program, which may also run the scripts of that store's clients.
  const isDraftOfCallee = ({ name, draft }: StackService['programs'][number]) =>
    draft && !draft.confirmedBy && callees.some((callee) => callee.programs.some((program) => program.name === name));
  const isPublished = instanceProfilesOf(scope, id).some(({ published }) => published.length > 0);
  if (programs.some(isDraftOfCallee) && !isPublished && callersOf(scope.topology, id).length === 0) {
    const { isDataStore: _, ...client } = workload;
    const asClient = judgeRole(client, scope, { ...clues, programs: programs.filter((one) => !isDraftOfCallee(one)) });
    if (asClient.role !== null) return asClient;
  }
  const judged = judgeRole(workload, scope, clues);
  const store = callees.find((one) => one.holdsData || storeAmong(one.programs, instanceProfilesOf(scope, one.id)));
  return judged.doubt === 'protocol' && store && servesUsers(id, services, scope)
    ? { role: workload.role, why: templated(phrase('it serves users, and keeps its data in {0}'), store.name) }
    : judged;
}

/**
 * Whether only users reach a server, whichever protocol it speaks: directly, through a proxy, or through a web server that
 * calls nothing else. It then does their work, and is no buffer beside it.
 */
function servesUsers(id: string, services: readonly StackService[], scope: ServiceScope): boolean {
  const { topology } = scope;
  const isFront = (caller: string) =>
    proxyAmong(services.find((one) => one.id === caller)?.programs ?? [], instanceProfilesOf(scope, caller)) ||
    (speaksHttp(caller, scope) && calleesOf(topology, caller).length === 1);
  return callersOf(topology, id).every(isFront);
}
