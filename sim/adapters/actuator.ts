import type { IntegrationRole } from '../../agent/integration.ts';
import type { ActionAnswer, ActionCall, Actuator } from '../../agent/ports.ts';
import type { ActionName } from '../../model/actions.ts';
import { simulatedActions } from '../../model/actions.ts';
import { type ActionId, entityKinds } from '../../model/entity.ts';
import type { SimInstance } from '../cluster/instance.ts';
import { instancesOf } from '../cluster/instances.ts';
import type { ClusterState } from '../cluster/state.ts';
import type { World } from '../world.ts';
import { hasPackages, hostActions } from './host-packages.ts';
import { isAsWanted, nodeGroupActionNames } from './node-groups.ts';

/**
 * The hands of one agent on the simulated cluster. The engine compares epochs and generations:
 * a lower epoch than it has seen, or another generation than the caller saw, changes nothing.
 */
export function simActuator(
  world: World,
  agent = 'sim',
  actions: ReadonlySet<ActionName> = new Set([
    ...(world.state.packages === null ? simulatedActions : hostActions),
    ...(world.state.nodeGroups.size > 0 ? nodeGroupActionNames : []),
    ...(Object.keys(world.state.engine?.shape.hands ?? {}) as ActionName[]),
  ]),
): Actuator {
  return {
    name: 'sim',
    actions,
    apply(call, done) {
      const patient = once(world, call.timeoutMs, done);
      if (actions.has(call.spec.name)) onceEach(world, call, patient, (answer) => apply(world, agent, call, answer));
      else
        later(world, () => patient({ status: 'refused', detail: `the simulator does not support ${call.spec.name}` }));
    },
    readBack(call, intendedAtMs, done) {
      world.timer.setAt(world.clock.nowMs() + 50, () =>
        done(isUnderWay(world, call) ? underWay : readBack(world.state, call, intendedAtMs)),
      );
    },
  };
}

/** What an agent is told of hands on a simulated cluster: they belong to the one engine that there is. */
export function simRole({ name, actions }: Actuator): IntegrationRole {
  return { name, trust: 'engine', owns: entityKinds, actions: [...actions] };
}

type Answered = (answer: ActionAnswer) => void;

/** What the engine remembers of each call: its answer, or who waits for it. */
const remembered = new WeakMap<World, Map<ActionId, ActionAnswer | Answered[]>>();

/** A call that comes again has no second effect and gets the first answer, whichever agent's hands it comes through. */
function onceEach(world: World, { actionId }: ActionCall, done: Answered, perform: (done: Answered) => void): void {
  const calls = remembered.get(world) ?? new Map<ActionId, ActionAnswer | Answered[]>();
  remembered.set(world, calls);
  const known = calls.get(actionId);
  if (known === undefined) {
    calls.set(actionId, [done]);
    perform((answer) => {
      const waiting = calls.get(actionId);
      calls.set(actionId, answer);
      if (Array.isArray(waiting)) for (const tell of waiting) tell(answer);
    });
  } else if (Array.isArray(known)) known.push(done);
  else later(world, () => done(known));
}

const underWay: ActionAnswer = { status: 'unknown', detail: 'the action is still in progress' };

function isUnderWay(world: World, { actionId }: ActionCall): boolean {
  return Array.isArray(remembered.get(world)?.get(actionId));
}

/** A callback is never called before its call has returned. */
function later(world: World, tell: () => void): void {
  world.timer.setAt(world.clock.nowMs() + 20, tell);
}

/** The answer, or `unknown` when the engine is slower than the caller's patience. */
function once(world: World, timeoutMs: number, done: (answer: ActionAnswer) => void): (answer: ActionAnswer) => void {
  let answered = false;
  const answer = (value: ActionAnswer) => {
    if (answered) return;
    answered = true;
    cancel();
    done(value);
  };
  const cancel = world.timer.setAt(world.clock.nowMs() + timeoutMs, () =>
    answer({ status: 'unknown', detail: `no answer within ${timeoutMs} ms` }),
  );
  return answer;
}

function apply(world: World, name: string, call: ActionCall, done: (answer: ActionAnswer) => void): void {
  const refusal = refusalOf(world, call);
  if (refusal !== null) {
    later(world, () => done({ status: 'refused', detail: refusal }));
    return;
  }
  world.highestEpoch = Math.max(world.highestEpoch, call.epoch);
  const decisionId = call.actionId.slice(0, call.actionId.lastIndexOf('.')) as `D-${number}`;
  const host = world.state.packages?.hosts.get(call.spec.target.id);
  const jobBefore = host?.job;
  world.act({ name, isPerson: false, decisionId }, call.spec, done);
  // A host remembers which call started its package job.
  if (host?.job && host.job !== jobBefore) host.job = { ...host.job, actionId: call.actionId };
}

function refusalOf(world: World, call: ActionCall): string | null {
  if (call.epoch < world.highestEpoch)
    return `lease epoch ${call.epoch} is older than the current epoch ${world.highestEpoch}`;
  if (call.generation === null || call.spec.target.kind !== 'instance') return null;
  const generation = world.state.instances.get(call.spec.target.id)?.generation;
  return String(generation) === call.generation ? null : `generation is ${generation}, not ${call.generation}`;
}

/** Reads from the cluster whether an earlier call took effect. */
function readBack(state: ClusterState, call: ActionCall, intendedAtMs: number): ActionAnswer {
  const { spec } = call;
  if (spec.name === 'instance.restart' && isHalfRestarted(state.instances.get(spec.target.id), call.startedAtMs))
    return { status: 'partial', detail: 'read back: it was stopped and not started again' };
  if (spec.name === 'workload.rollback') return readBackRollback(state, spec.target.id, spec.params.toVersion);
  const happened = effectIsThere(state, call, intendedAtMs);
  if (happened === null) return { status: 'unknown', detail: 'the effect cannot be read' };
  return happened
    ? { status: 'ok', detail: 'read back: it took effect' }
    : { status: 'refused', detail: 'read back: it did not take effect' };
}

function effectIsThere(state: ClusterState, call: ActionCall, intendedAtMs: number): boolean | null {
  const { spec } = call;
  if (spec.name in (state.engine?.shape.hands ?? {})) return null;
  if (spec.target.kind === 'node-group') return isAsWanted(state, spec);
  const instance = state.instances.get(spec.target.id);
  const node = state.nodes.get(spec.target.id);
  const workload = state.workloads.get(spec.target.id);
  switch (spec.name) {
    case 'instance.restart':
      return instance !== undefined && hasRestarted(instance, call.startedAtMs, intendedAtMs);
    case 'instance.start':
      return instance?.state === 'running';
    case 'instance.stop':
      return instance?.state === 'stopped';
    case 'instance.reconnect-network':
      return instance?.networkAttached === true;
    case 'workload.scale':
      return workload?.desired === spec.params.to;
    case 'node.cordon':
      return node?.cordoned === true;
    case 'node.uncordon':
      return node?.cordoned === false;
    case 'node.park':
      return node?.parked === true;
    case 'node.unpark':
      return node?.parked === false;
    case 'node.reboot':
      return node !== undefined && node.bootedAtMs >= intendedAtMs;
    case 'node.fetch-packages':
    case 'node.patch':
      return hasPackages(
        state,
        spec.target.id,
        spec.name === 'node.patch' ? 'installed' : 'fetched',
        spec.params.changes,
      );
    case 'replica.transfer-leader':
      return state.groups.get(spec.target.id)?.leaderId !== spec.params.from;
    case 'queue.pause-consumer':
      return state.queues.get(spec.target.id)?.consumerPaused === true;
    case 'queue.resume-consumer':
      return state.queues.get(spec.target.id)?.consumerPaused === false;
    case 'job.restart':
      return (state.jobs.get(spec.target.id)?.startedAtMs ?? 0) >= intendedAtMs;
    default:
      return null;
  }
}

/** By the engine's own start times, even if the process has ended again; the caller's clock only where none was seen. */
function hasRestarted(now: SimInstance, seenStartedAtMs: number | null | undefined, intendedAtMs: number): boolean {
  if (seenStartedAtMs === undefined) return now.state === 'running' && now.startedAtMs >= intendedAtMs;
  return seenStartedAtMs === null ? now.state === 'running' : now.startedAtMs !== seenStartedAtMs;
}

/** The process that ran is down and no other has taken its place. */
function isHalfRestarted(now: SimInstance | undefined, seenStartedAtMs: number | null | undefined): boolean {
  return now?.state === 'stopped' && now.startedAtMs === seenStartedAtMs;
}

/** By the members: some of them may have been replaced and the rest not. */
function readBackRollback(state: ClusterState, id: string, version: string): ActionAnswer {
  const members = instancesOf(state, id);
  const replaced = members.filter((instance) => instance.version === version).length;
  const isWanted = state.workloads.get(id)?.version === version;
  const detail = `read back: ${replaced} of ${members.length} run ${version}`;
  if (isWanted && replaced === members.length) return { status: 'ok', detail };
  return { status: isWanted || replaced > 0 ? 'partial' : 'refused', detail };
}
