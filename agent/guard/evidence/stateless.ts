import type { Profile } from '../../../config/profile.ts';
import { identifiesServer, recognize } from '../../../config/profile-recognition.ts';
import { knownPrograms, roleWords } from '../../../model/cluster/known-programs.ts';
import type { InstanceProfile, WorkloadRole } from '../../../model/cluster/membership.ts';
import {
  isConfirmedStateless,
  isDataStore,
  isMountedFolder,
  isStatelessRole,
  storageOf,
} from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Instance, InventoryPart, Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { isLogSli } from '../../../model/telemetry/sli.ts';
import { answersRequests, type ServiceScope } from '../../analyze/services/readings.ts';
import { calleesOf, callersOf } from '../../analyze/services/service-graph.ts';
import { trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { trustLevelOfIntegration } from '../../integration.ts';
import { areRequestsDrafted } from '../../monitor/drafted-profiles.ts';
import { profiledIn } from '../../monitor/match-members.ts';
import { describingWordsOf, yieldsToRole } from '../../monitor/program-facts.ts';
import { lookKey } from '../../monitor/recent-looks.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { isUndoEffect } from '../effects.ts';
import { declaredSurgeOf } from '../run-once.ts';
import {
  allMet,
  type ConditionResult,
  dangerous,
  type EvidenceCase,
  met,
  ofEachWorkload,
  replicasIn,
  unmet,
  unobserved,
} from './evidence-case.ts';

/* Whether a workload may be restarted, replaced or copied without loss. The guard and `init` both ask `judgeRole`. */

const httpPorts = [80, 443, 3000, 5000, 8000, 8080, 8081, 8443, 8888];

/** Which work of a workload metrics or probes count. */
export interface WorkloadMeasures {
  readonly requests: boolean;
  readonly jobs: boolean;
}

export function measuresOf(id: string, scope: ServiceScope): WorkloadMeasures {
  const units = trustedSlisOf(scope, id).flatMap((sli) => (isLogSli(sli) ? [] : sli.unit));
  return {
    requests: answersRequests(scope, id) || units.some((unit) => unit !== 'jobs'),
    jobs: units.includes('jobs') || queuesReadBy(scope.topology, id).length > 0,
  };
}

const profiledByWorkload = memoizeWeak((part: InventoryPart) =>
  Map.groupBy(profiledIn(part), ({ instance }) => instance.workloadId),
);

export const instanceProfilesOf = ({ monitor }: ServiceScope, id: string): InstanceProfile[] =>
  [...monitor.parts.values()]
    .filter(({ source }) => trustLevelOfIntegration(monitor.integrations, source) === 'engine')
    .flatMap(({ part }) => profiledByWorkload(part).get(id) ?? [])
    .map(({ profile }) => profile);

const isClient = (id: string, { topology }: ServiceScope): boolean =>
  calleesOf(topology, id).length + queuesReadBy(topology, id).length > 0;

/** Whether anything may call a workload. The port of a client is taken to serve only its metrics and health checks. */
const servesOthers = (id: string, scope: ServiceScope): boolean =>
  callersOf(scope.topology, id).length > 0 ||
  instanceProfilesOf(scope, id).some(
    ({ published, ports }) => published.length > 0 || (ports.length > 0 && !isClient(id, scope)),
  );

/** What is known of a workload beside its inventory. `init` reads more from its scan than the running agent may trust. */
export interface RoleClues {
  /** Its requests are counted, which identifies its protocol. */
  readonly countsRequests: boolean;
  readonly finishesJobs?: boolean;
  /** The default is the programs that its image and command name. */
  readonly programs?: readonly Profile[];
}

/**
 * The role is null if only the owner can tell. The doubt is then that the workload may hold `data`, that it may `repeat` its
 * work, or that nothing shows what it does.
 */
export type RoleJudgement = { readonly why: Statement } & (
  | { readonly role: WorkloadRole; readonly doubt?: undefined }
  | { readonly role: null; readonly doubt: 'data' | 'repeat' | 'protocol' | 'work' }
);

interface Subject extends Required<RoleClues> {
  readonly workload: Workload;
  readonly scope: ServiceScope;
  readonly processes: readonly InstanceProfile[];
}

const knownAs = (kind: keyof typeof knownPrograms, programs: readonly Profile[], all: readonly InstanceProfile[]) =>
  [...programs.map(({ name }) => name), ...all.flatMap((process) => process.programs)].find((name) =>
    knownPrograms[kind].test(name),
  );

export const storeAmong = (programs: readonly Profile[], processes: readonly InstanceProfile[]): string | undefined =>
  programs.find(({ holdsData }) => holdsData)?.name ?? knownAs('stores', [], processes);

export const proxyAmong = (programs: readonly Profile[], processes: readonly InstanceProfile[] = []) =>
  knownAs('proxies', programs, processes);

const isNamed = (kind: keyof typeof roleWords, { workload, processes }: Subject): boolean =>
  describingWordsOf(workload, processes[0]).some((word) => roleWords[kind].test(word));

const decided = (role: WorkloadRole, ...why: Parameters<typeof templated>): RoleJudgement => ({
  role,
  why: templated(...why),
});
const undecided = (
  doubt: NonNullable<RoleJudgement['doubt']>,
  ...why: Parameters<typeof templated>
): RoleJudgement => ({
  role: null,
  doubt,
  why: templated(...why),
});

/** The role that the evidence supports. The owner's word settles every doubt, and a guess of `init` only that of the protocol. */
export function judgeRole(workload: Workload, scope: ServiceScope, clues: RoleClues): RoleJudgement {
  const { id, role } = workload;
  if (!isStatelessRole(role)) return decided(role, phrase('the engine reports this role'));
  const processes = instanceProfilesOf(scope, id);
  if (isRoleConfirmed(workload, scope) && !workload.isDataStore)
    return decided(role, phrase('its owner has set its role'));
  const recognized = processes.flatMap((process) => recognize(scope.monitor.programs.profiles, process));
  // A draft cannot tell a store from a client that runs on the same program, so it gives way to a declared role.
  const { programs = recognized.filter((program) => !yieldsToRole(program, workload)) } = clues;
  const store = storeAmong(programs, processes);
  if (store !== undefined || workload.isDataStore)
    return decided('storage', phrase('it runs the data store {0}'), store ?? id);
  const subject = { finishesJobs: false, ...clues, programs, workload, scope, processes };
  return storageDoubtOf(subject) ?? repeatDoubtOf(subject) ?? evidenceOf(subject);
}

/** Of the services that share a volume, those that may be called keep its data. Their workers and proxies only use it. */
function storageDoubtOf(subject: Subject): RoleJudgement | null {
  const { workload, scope, processes, programs, countsRequests } = subject;
  const { own, shared } = storageOf(workload);
  const [volume] = [...own, ...(workload.ephemeralData ?? [])];
  if (volume !== undefined)
    return isMountedFolder(volume)
      ? undecided('data', phrase('it writes to the folder {0}'), volume)
      : undecided('data', phrase('it writes to the volume {0}'), volume);
  const isPublished = processes.some(({ published }) => published.length > 0);
  const mayBeCalled =
    countsRequests || servesOthers(workload.id, scope) || processes.some(({ ports }) => ports.length > 0);
  const onlyUses = proxyAmong(programs, processes) !== undefined || (isNamed('worker', subject) && !isPublished);
  return shared[0] !== undefined && mayBeCalled && !onlyUses
    ? undecided('data', phrase('it may be called, and writes to the folder {0}'), shared[0])
    : null;
}

function repeatDoubtOf({ workload, scope, countsRequests }: Subject): RoleJudgement | null {
  const { isSingleton, desired, mayBeJob } = workload;
  if (isSingleton && desired <= 1 && !declaredSurgeOf(workload, scope.topology.inventory))
    return undecided('repeat', phrase('its name, command, queue or rollout strategy shows that it must run only once'));
  return mayBeJob && !countsRequests
    ? undecided('repeat', phrase('it has no restart policy, port or health check, so it may be a job'))
    : null;
}

/** A server that speaks an unknown protocol may keep data in memory. */
function evidenceOf(subject: Subject): RoleJudgement {
  const { workload, scope, processes, programs, countsRequests } = subject;
  const { id, role } = workload;
  const proxy = proxyAmong(programs, processes);
  if (proxy !== undefined) return decided('gateway', phrase('it runs the proxy {0}'), proxy);
  const isServer = countsRequests || servesOthers(id, scope);
  if (isClient(id, scope) && !isServer) return decided(role, phrase('it fetches its own work, and nothing calls it'));
  const speaksHttp = ({ hasHttpCheck, ports }: InstanceProfile) =>
    hasHttpCheck || (ports.length > 0 && ports.every((port) => httpPorts.includes(port)));
  if (countsRequests || processes.some(speaksHttp))
    return decided(role, phrase('it answers requests, and has no storage of its own'));
  if (isNamed('worker', subject) || (isNamed('server', subject) && isClient(id, scope)))
    return decided(role, phrase('its name or command says that it does work, and it has no storage of its own'));
  const isKnown = programs.some(identifiesServer) || knownAs('converters', [], processes) !== undefined;
  if (isKnown || (isServer ? workload.isRoleGuessed : runsAsService(subject)))
    return decided(role, phrase('it runs as a service, and has no storage of its own'));
  return isServer
    ? undecided('protocol', phrase('it serves a protocol that is not known, and may keep data in memory'))
    : undecided('work', phrase('nothing shows what it does'));
}

/** For a workload that nothing calls. Where replicas have no restart policies, their controller makes them replaceable. */
const runsAsService = ({ workload: { id, desired }, scope, processes, finishesJobs }: Subject): boolean =>
  finishesJobs ||
  desired > 1 ||
  scope.monitor.work.list().some(({ workloadId, isCommand }) => workloadId === id && !isCommand) ||
  replicasIn(scope, id).some(({ ready }) => ready !== null) ||
  processes.every(
    ({ restartsOnFailure, calledHosts, queues }) => restartsOnFailure === undefined || calledHosts || queues,
  );

/**
 * Whether a workload has a role that lets it be restarted, replaced or copied.
 * @param countsRequests whether metrics or probes count its requests
 */
export function holdsNoData(
  id: string,
  scope: ServiceScope,
  countsRequests = measuresOf(id, scope).requests,
): ConditionResult {
  const workload = scope.topology.workloads.get(id);
  if (workload === undefined) return unmet(phrase('{0} no longer exists'), id);
  const clues = {
    countsRequests: countsRequests && !areRequestsDrafted(scope.monitor, id, answersRequests(scope, id)),
  };
  const judged = judgeRole(workload, scope, clues);
  if (judged.role === null)
    return (judged.doubt === 'work' ? unobserved : unmet)(
      phrase('the role of {0} is undecided, because {1}; set it with homeostat review'),
      id,
      judged.why,
    );
  return isStatelessRole(judged.role)
    ? met(phrase('{0} holds no data, because {1}'), id, judged.why)
    : unmet(phrase('{0} is a data store'), id);
}

const isRoleConfirmed = (workload: Workload, scope: ServiceScope): boolean =>
  isConfirmedStateless(workload) ||
  instanceProfilesOf(scope, workload.id).some(({ isMarkedStateless }) => isMarkedStateless);

/** Kubernetes replaces each pod that a plan interrupts, and cannot list its files. Undefined if a pod has none to lose. */
function lossOfFiles(pod: Instance, workload: Workload, given: EvidenceCase): ConditionResult | undefined {
  const { id, containers, startedAtMs, exits, version, hasBareLayer } = pod;
  const look = given.monitor.looks.latest.get(lookKey('space', id));
  const seen = look && look.observedAtMs >= (startedAtMs ?? 0) ? look : undefined;
  // The kubelet gives each run of a container a new layer, so one that the fault makes exit keeps no files anyway.
  const keepsNoLayer = containers === undefined && exits.some(({ atMs }) => atMs >= given.facts.causeSinceMs);
  const runsRestoredVersion =
    version !== workload.version &&
    version === workload.previousVersion &&
    given.targets.every((target) => isUndoEffect(target) && target.entity.kind === 'workload');
  const mayLoseLayer = isRoleConfirmed(workload, given) || keepsNoLayer || runsRestoredVersion;
  const files = seen?.ownFiles ?? (mayLoseLayer ? undefined : seen?.writtenFiles);
  if (files)
    return dangerous(unmet(phrase('{0} writes to {1}, which its replacement would not have'), id, files.join(', ')));
  if (mayLoseLayer || hasBareLayer || (seen && !seen.problem)) return undefined;
  return unobserved(
    phrase(
      '{0} may have files outside its volumes, which its replacement would not have; if none matter, confirm the role of {1} under `roles`, or set readOnlyRootFilesystem',
    ),
    id,
    workload.id,
  );
}

function losesNoData(id: string, given: EvidenceCase): ConditionResult {
  const workload = given.topology.workloads.get(id);
  const pods = given.instances.filter(({ workloadId }) => workloadId === id);
  const losses = workload?.domainId === undefined ? [] : pods.flatMap((pod) => lossOfFiles(pod, workload, given) ?? []);
  const byRole = holdsNoData(id, given);
  return losses.length === 0 ? byRole : allMet([byRole, ...losses]);
}

export const isStateless = ofEachWorkload(losesNoData);

/** A scale-in may remove any replica. */
export const losesNoDataOnScaleIn = ofEachWorkload((id, given) =>
  losesNoData(id, { ...given, instances: replicasIn(given, id) }),
);

/** An approver must know of a store or an undecided role too, so both are dangers. */
export const restartsNoStore = ofEachWorkload((id, given) => {
  const byRole = holdsNoData(id, given);
  if (isDataStore(given.topology.workloads.get(id)))
    return dangerous(byRole, phrase('{0}; a restart loses what it keeps only in memory'));
  return byRole.holds ? losesNoData(id, given) : dangerous(byRole);
});
