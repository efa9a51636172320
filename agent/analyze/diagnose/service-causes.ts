import type { CauseKind } from '../../../model/incident.ts';
import type { Instance } from '../../../model/inventory.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { isService } from '../services/readings.ts';
import { callersOf, servicesBehind, taskQueuesOf, workloadRef } from '../services/service-graph.ts';
import { isServiceSymptom, isTaskQueueBehind, rolloutSeenWithinMs, rolloutsOf } from '../services/symptoms.ts';
import { isUnreachedByExporter } from '../services/unanswered.ts';
import { awaitedDependency, calleeStates, isMeasured } from './awaited-dependency.ts';
import { whyRollbackCannotHelp } from './engine-causes.ts';
import {
  type DiagnosisContext,
  findRaisedOrClearedSignal,
  findRaisedSignal,
  type Hypothesis,
  HypothesisBuilder,
} from './hypothesis.ts';
import {
  firstSymptomOf,
  isClearlyAbove,
  regressingRolloutOf,
  type ServiceState,
  serviceStateOf,
} from './service-state.ts';

/** Rates are averages, so they show the whole of a change only after this long. */
const settlesMs = 75_000;
const saturatedCpuRatio = 0.85;

/**
 * Explains the symptoms of services and task queues by five questions: does the service wait for a dependency, did it
 * change, is it idle while work waits, did its demand rise, is it saturated? The first leads down to the deepest
 * abnormal service, which is asked the same (docs/adr/0054).
 */
export function serviceHypotheses(context: DiagnosisContext): Hypothesis[] {
  const services = new Set(
    context.own
      .filter((signal) => isServiceSymptom(context, signal))
      .flatMap(({ entity }) => servicesBehind(context.topology, entity)),
  );
  return [...services].flatMap((id) => {
    const symptom = firstSymptomOf(context, id);
    if (symptom === undefined) return [];
    // An impaired caller sends less, and its own walk comes here if nothing else explains it.
    const isImpaired = (caller: string) =>
      firstSymptomOf(context, caller) !== undefined && isAbnormal(serviceStateOf(context, caller, symptom.sinceMs));
    const callers = symptom.kind === 'traffic-lost' ? callersOf(context.topology, id) : [];
    if (callers.some(isImpaired)) return [];
    // A caller that hangs has no symptom of its own.
    const start = callers.find((caller) => isUnreachedByExporter(context, caller)) ?? id;
    const causes = explain(context, serviceStateOf(context, start, symptom.sinceMs), new Set([id, start]));
    return causes.map((cause) => cause.signal(symptom, 1.5).hypothesis);
  });
}

/**
 * A service whose threads all wait for a dependency fails its health check and its scrapes, as a hung one does. Returns
 * the causes in that dependency; none if the signal is not such a symptom.
 */
export function causesOfWaiting(context: DiagnosisContext, signal: Signal): Hypothesis[] {
  const instance = context.topology.instances.get(signal.entity.id);
  const isSilent = signal.kind === 'not-ready' || (signal.kind === 'hung' && signal.model === 'silence');
  if (!isSilent || instance?.state !== 'running' || !isService(context, instance.workloadId)) return [];
  const { workloadId: id } = instance;
  const impairment = { kind: 'stalled', text: signal.explanation } as const;
  const service = { ...serviceStateOf(context, id, signal.sinceMs), impairment };
  const dependency = awaitedDependency(context, service, new Set([id]), false);
  if (!dependency?.impairment || dependency.isDown) return [];
  const waits = statement('waits-for-dependency', { service: id, dependency: dependency.id });
  return explain(context, dependency, new Set([id, dependency.id])).map(
    (cause) => cause.fact(true, 0.5, waits).signal(signal, 1.5).hypothesis,
  );
}

const isAbnormal = ({ isDown, impairment, hasLostTraffic }: ServiceState) =>
  isDown || impairment !== null || hasLostTraffic;

function blame(kind: CauseKind, { id, impairment }: ServiceState, weight: number): HypothesisBuilder {
  const cause = new HypothesisBuilder(kind, workloadRef(id));
  return impairment === null ? cause : cause.fact(true, weight, impairment.text);
}

function explain(context: DiagnosisContext, service: ServiceState, visited: Set<string>): HypothesisBuilder[] {
  const { id, impairment, now, usual } = service;
  // The rules for instances say why one is down.
  if (hasLostReplica(context, service)) return [];
  const isRunning = context.topology.instancesOfWorkload.get(id)?.some(({ state }) => state === 'running');
  if (service.isDown && !(isRunning && awaitedDependency(context, service, visited, false)))
    return [blame('failing-service', service, 0).fact(true, 2.5, statement('service-down', { service: id }))];
  if (isJustReplaced(context, service)) return [];
  const change = changeOf(context, service);
  const mayWait = isAbnormal(service) || (service.isBehind && !isClearlyAbove(now.donePerS, usual.donePerS));
  const dependency = mayWait ? awaitedDependency(context, service, visited, change.length > 0) : undefined;
  if (dependency !== undefined) {
    const waits = statement('waits-for-dependency', { service: id, dependency: dependency.id });
    return explain(context, dependency, visited.add(dependency.id)).map((cause) => cause.fact(true, 0.5, waits));
  }
  if (isAftermath(context, service)) return [];
  if (change.length > 0) return change;
  if (impairment?.kind === 'unresponsive') return [blame('unresponsive-service', service, 2.5)];
  if (service.hasLostTraffic && impairment === null) return unreached(context, service);
  const idle = idleConsumers(context, service);
  if (idle.length > 0) return idle;

  const overload = overloadOf(context, service);
  if (overload.length > 0 || impairment === null) return overload;
  if (impairment.kind !== 'blocked' && !hasSettled(context, service)) return [];
  const isAtCpuLimit = now.cpuRatio >= saturatedCpuRatio;
  const isWaiting = taskQueuesOf(context.topology, id).length > 0 && impairment.kind !== 'blocked' && !isAtCpuLimit;
  const kind = impairment.kind === 'failing' ? 'failing-service' : isWaiting ? 'slow-sink' : 'slow-service';
  const itself = blame(kind, service, 2)
    .fact(isAtCpuLimit, 1, statement('cpu-saturated', { ratio: now.cpuRatio }))
    .missing(!isAtCpuLimit, statement('see-inside-service', { service: id }));
  return [withUnmeasuredCallees(context, service, itself)];
}

function withUnmeasuredCallees(context: DiagnosisContext, service: ServiceState, cause: HypothesisBuilder) {
  const services = calleeStates(context, service)
    .filter((callee) => !isMeasured(callee))
    .map(({ id }) => id);
  return cause.missing(services.length > 0, statement('see-dependencies', { services }));
}

function hasLostReplica({ own, all, topology }: DiagnosisContext, service: ServiceState): boolean {
  return own.some(
    ({ id, kind, entity, model }) =>
      ((signalTraits[kind].instance !== undefined && model !== 'progress') || kind === 'members-missing') &&
      servicesBehind(topology, entity).includes(service.id) &&
      all.some((signal) => signal.id === id),
  );
}

/** After a rollback or a restart, the samples still describe the replicas before it. */
function isJustReplaced({ topology, nowMs }: DiagnosisContext, { id, onsetMs }: ServiceState): boolean {
  const sinceMs = Math.max(onsetMs + rolloutSeenWithinMs, nowMs - settlesMs);
  return topology.instancesOfWorkload.get(id)?.some(({ startedAtMs }) => (startedAtMs ?? 0) > sinceMs) ?? false;
}

const hasSettled = ({ nowMs }: DiagnosisContext, { onsetMs }: ServiceState) => nowMs - onsetMs >= settlesMs;

/** Whether a dependency has only just recovered, so that the service's samples still show its fault. */
function isAftermath(context: DiagnosisContext, service: ServiceState): boolean {
  const { topology, nowMs } = context;
  const isNew = ({ startedAtMs }: Instance) => (startedAtMs ?? 0) > Math.max(service.onsetMs, nowMs - settlesMs);
  return calleeStates({ ...context, nowMs: nowMs - minuteMs }, service).some(
    ({ id, impairment, now: earlier, usual }) => {
      if (topology.instancesOfWorkload.get(id)?.some(isNew)) return true;
      const wasUnreached =
        earlier.demandPerS < usual.demandPerS / 2 &&
        findRaisedOrClearedSignal(context, workloadRef(id), 'traffic-lost');
      return (wasUnreached || impairment !== null) && !isAbnormal(serviceStateOf(context, id, service.onsetMs));
    },
  );
}

/** An overloaded service still answers about as many requests as it used to. */
const servesUsualLoad = ({ now, usual }: ServiceState) =>
  now.donePerS * (1 - (now.failedRatio || 0)) >= usual.donePerS / 2;

function changeOf(context: DiagnosisContext, service: ServiceState): HypothesisBuilder[] {
  const { id, impairment, isBehind, hasLostTraffic } = service;
  // Requests queue inside an overloaded service, whereas a task takes no longer because others wait.
  const isLoad = service.hasSurge && taskQueuesOf(context.topology, id).length === 0 && servesUsualLoad(service);
  const burns = !hasLostTraffic && findRaisedSignal(context, workloadRef(id), 'slo-burn') !== undefined;
  if (impairment === null && (isBehind || !burns)) return [];
  const rollout = regressingRolloutOf(context, service);
  if (rollout === undefined) return [];
  const kind = rollout.name === 'config.changed' ? 'config-error' : 'bad-deploy';
  if (isLoad || (kind === 'bad-deploy' && whyRollbackCannotHelp(context, id))) return [];
  return [blame(kind, service, 2).signal(findRaisedSignal(context, workloadRef(id), 'changed', rollout.name), 2)];
}

/** A service that is well but receives nothing: a caller's release stopped calling it, or the way to it is broken. */
function unreached(context: DiagnosisContext, service: ServiceState): HypothesisBuilder[] {
  const { id, onsetMs } = service;
  // The rates still show the outage of a caller that has only just recovered.
  const earlier = { ...context, nowMs: context.nowMs - minuteMs };
  if (callersOf(context.topology, id).some((caller) => isUnreachedByExporter(earlier, caller))) return [];
  const callers = callersOf(context.topology, id).filter((caller) => {
    const { now, usual } = serviceStateOf(context, caller, onsetMs);
    return now.donePerS >= usual.donePerS / 2;
  });
  const isAtOnset = (atMs: number | null) => atMs !== null && Math.abs(atMs - onsetMs) <= minuteMs;
  const hasRestarted = context.topology.instancesOfWorkload.get(id)?.some(({ startedAtMs }) => isAtOnset(startedAtMs));
  const changed = callers.filter((caller) =>
    rolloutsOf(context, caller).some(({ observedAtMs }) => isAtOnset(observedAtMs)),
  );
  const cause = blame('traffic-lost', service, 0)
    .fact(true, 1, statement('ready-without-requests', { service: id }))
    .fact(callers.length > 0, 1.5, statement('callers-still-busy', { callers }))
    .fact(hasRestarted === true, 0.5, statement('address-may-be-stale', { service: id }))
    .fact(changed.length > 0, 0.5, statement('callers-changed', { callers: changed }));
  return [cause.missing(true, statement('see-route', { service: id }))];
}

function idleConsumers(context: DiagnosisContext, service: ServiceState): HypothesisBuilder[] {
  const { id, now, impairment, isBehind } = service;
  if (!isBehind || impairment?.kind !== 'stalled') {
    return context.all
      .filter(({ model, entity }) => model === 'progress' && servicesBehind(context.topology, entity).includes(id))
      .filter(() => now.donePerS > 0)
      .map((signal) =>
        new HypothesisBuilder('idle-consumers', signal.entity).fact(true, 2, statement('peers-take-tasks')),
      );
  }
  if (now.active >= 0.5) return [];
  const callees = calleeStates(context, service);
  const services = callees.filter(isMeasured).map((callee) => callee.id);
  // A broker whose queue is seen to grow answers too.
  const answers = (callee: ServiceState) =>
    callee.now.donePerS > 0 ||
    context.topology.inventory.edges.some(({ from, to }) => from.kind === 'queue' && to.id === callee.id);
  const cause = blame('idle-consumers', service, 0.5)
    .fact(now.active < 0.5, 2.5, statement('no-task-in-progress'))
    .fact(services.length > 0, 0.7, statement('dependencies-normal', { services }))
    .fact(services.length === 0 && callees.every(answers), 0.7, statement('dependencies-answer'))
    .missing(Number.isNaN(now.active), statement('see-active-tasks', { service: id }));
  return [Number.isNaN(now.active) ? withUnmeasuredCallees(context, service, cause) : cause];
}

/** Whether a service does all it can, so that more replicas would help. */
function isSaturated(context: DiagnosisContext, service: ServiceState): boolean {
  const { id, now, usual, impairment, isBehind, hasSurge } = service;
  if (taskQueuesOf(context.topology, id).length > 0) {
    const doesMore = isClearlyAbove(now.donePerS, usual.donePerS);
    if (impairment !== null) return isBehind && impairment.kind === 'slow' && doesMore;
    // Until the rates have settled, a stall that has just begun looks the same.
    return isBehind && ((hasSurge && now.donePerS >= usual.donePerS) || hasSettled(context, service));
  }
  // A database does not scale by replicas, so it is named as slow, which pages.
  const role = context.topology.workloads.get(id)?.role;
  if (role !== 'worker' && role !== 'gateway') return false;
  const isStrained =
    impairment === null
      ? now.durationMs > 1.2 * usual.durationMs
      : impairment.kind === 'slow' || (impairment.kind === 'failing' && servesUsualLoad(service));
  return isStrained && (hasSurge || (now.cpuRatio >= saturatedCpuRatio && now.demandPerS >= usual.demandPerS));
}

function overloadOf(context: DiagnosisContext, service: ServiceState): HypothesisBuilder[] {
  if (!isSaturated(context, service)) return [];
  const { id, now, usual, isBehind, hasSurge } = service;
  const queue = taskQueuesOf(context.topology, id).find((candidate) => isTaskQueueBehind(context, candidate, 1));
  const keepsPace = hasSurge || now.durationMs > 0 || isClearlyAbove(now.donePerS, usual.donePerS);
  const cause = new HypothesisBuilder('load-surge', queue ?? workloadRef(id))
    .fact(hasSurge, 2, statement('demand-rose', { now: now.demandPerS, usual: usual.demandPerS }))
    .fact(isBehind && keepsPace, 1.2, statement('loses-ground'))
    .fact(now.cpuRatio >= saturatedCpuRatio, 1, statement('cpu-saturated', { ratio: now.cpuRatio }));
  return [cause.missing(!hasSurge, statement('see-arrivals'))];
}
