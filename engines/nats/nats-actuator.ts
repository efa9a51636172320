import { setTimeout as sleep } from 'node:timers/promises';
import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { actionDeduplicator } from '../shared/action-deduplicator.ts';
import { type Preflight, preflightOf } from '../shared/preflight.ts';
import { createNatsBrokerPoller } from './brokers.ts';
import type { NatsBrokerAddress, NatsBrokerView } from './monitoring.ts';
import { type NatsLeaderStepDownRequest, requestLeaderStepDown } from './step-down.ts';
import { buildNatsStreamSnapshots, type NatsStreamSnapshot } from './stream-snapshots.ts';

export interface NatsActuatorOptions {
  /** The servers' monitoring addresses, from which the client addresses are discovered. */
  readonly brokers: readonly NatsBrokerAddress[];
}

type Transfer = Extract<ActionSpec, { name: 'replica.transfer-leader' }>;

const monitoringTimeoutMs = 2_000;
/** Poll interval while waiting for a new leader. A planned election takes about 40 ms. */
const electionPollMs = 100;

/** The actuator for NATS JetStream: makes a stream's leader step down, so that its followers elect another. */
export function natsActuator(options: NatsActuatorOptions): Actuator {
  const once = actionDeduplicator();

  const readStream = async (groupId: string, timeoutMs: number): Promise<StreamReadResult> => {
    // Use a new poller, so that the action relies only on the servers' current responses and not on earlier polls.
    const { brokers, failures } = await createNatsBrokerPoller(options.brokers)(
      AbortSignal.timeout(Math.max(1, Math.min(monitoringTimeoutMs, timeoutMs / 2))),
    );
    const views = brokers.flatMap(({ view }) => view ?? []);
    if (views.length === 0) return { ok: false, why: `no broker answers: ${failures.join('; ')}` };
    const snapshot = buildNatsStreamSnapshots(brokers).find(({ group }) => group.id === groupId);
    return snapshot
      ? { ok: true, snapshot, views }
      : { ok: false, why: `no stream matches the replica group ${groupId}` };
  };

  const execute = async (call: ActionCall, preflight?: Preflight): Promise<EngineActionResponse> => {
    const startedAtMs = performance.now();
    if (call.spec.name !== 'replica.transfer-leader')
      return refusedActionResponse(`the NATS integration does not support ${call.spec.name}`);
    const seen = await readStream(call.spec.target.id, call.timeoutMs);
    if (!seen.ok) return (preflight ? unknownActionResponse : refusedActionResponse)(seen.why);
    const plan = planStepDown(call, call.spec, seen);
    if ('status' in plan) return plan;
    await preflight?.stopBeforeWrite();
    const leftMs = (): number => call.timeoutMs - (performance.now() - startedAtMs);
    if (leftMs() <= 0) return refusedActionResponse(`not started within ${call.timeoutMs} ms`);
    const answer = await requestLeaderStepDown(plan, leftMs());
    return answer.status === 'ok' ? untilElected(call.spec, leftMs) : answer;
  };

  /** Waits for a new leader. After a step-down the followers briefly still name the old leader, and then none. */
  const untilElected = async ({ target, params }: Transfer, leftMs: () => number): Promise<EngineActionResponse> => {
    while (leftMs() > 0) {
      const seen = await readStream(target.id, leftMs());
      const leaderId = seen.ok ? seen.snapshot.group.leaderId : null;
      if (leaderId !== null && leaderId !== params.from) return okActionResponse(`${leaderId} leads ${target.id} now`);
      await sleep(electionPollMs);
    }
    return unknownActionResponse(`${params.from} stepped down, no new leader was seen`);
  };

  const readBackTransfer = async ({ actionId, spec, timeoutMs }: ActionCall): Promise<EngineActionResponse> => {
    if (spec.name !== 'replica.transfer-leader')
      return refusedActionResponse(`the NATS integration does not support ${spec.name}`);
    if (once.isInFlight(actionId)) return unknownActionResponse('the action is still in progress');
    const seen = await readStream(spec.target.id, timeoutMs);
    if (!seen.ok) return unknownActionResponse(seen.why);
    const { leaderId } = seen.snapshot.group;
    if (leaderId === null) return unknownActionResponse(`${spec.target.id} has no leader now`);
    const detail = `${leaderId} leads ${spec.target.id}`;
    return { status: leaderId === spec.params.from ? 'refused' : 'ok', detail };
  };

  return {
    name: 'nats',
    actions: new Set(['replica.transfer-leader']),
    apply: (call, done) => void once.run(call.actionId, () => execute(call)).then(done),
    preflight: preflightOf(execute),
    readBack: (call, _intendedAtMs, done) => void readBackTransfer(call).then(done),
  };
}

type StreamReadResult =
  | { readonly ok: true; readonly snapshot: NatsStreamSnapshot; readonly views: readonly NatsBrokerView[] }
  | { readonly ok: false; readonly why: string };

/** The step-down request and the servers to send it to, or a refusal. */
function planStepDown(
  call: ActionCall,
  spec: Transfer,
  seen: Extract<StreamReadResult, { ok: true }>,
): NatsLeaderStepDownRequest | EngineActionResponse {
  const { group } = seen.snapshot;
  const { from, to } = spec.params;
  const leader = group.leaderId ?? 'no leader';
  if (call.generation !== null && call.generation !== leader)
    return refusedActionResponse(`${group.id} is led by ${leader}, not ${call.generation}`);
  if (leader !== from) return refusedActionResponse(`${group.id} is led by ${leader}, no longer by ${from}`);
  const candidates = group.members.filter(({ instanceId, inSync }) => inSync && instanceId !== from);
  if (candidates.length === 0) return refusedActionResponse(`no other member of ${group.id} is in sync`);
  if (to !== null && !candidates.some(({ instanceId }) => instanceId === to))
    return refusedActionResponse(`${to} is not in sync`);
  const successor = seen.views.find(({ instanceId }) => instanceId === to);
  if (to !== null && !supportsPreferredLeader(successor?.version ?? ''))
    return refusedActionResponse('these servers choose the next leader themselves');
  const others = seen.views.filter(({ instanceId }) => instanceId !== from);
  // Send the request through the other servers if possible, because the leader may be unhealthy. They forward it to the
  // leader.
  const servers = (others.length > 0 ? others : seen.views).flatMap(({ clientAddresses }) => clientAddresses);
  return { streamName: group.id, servers: [...new Set(servers)], preferred: successor?.serverName ?? null };
}

/** A preferred successor can be named since NATS 2.11 (ADR-7 of the NATS architecture notes: stepdown with placement). */
function supportsPreferredLeader(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 2 || (major === 2 && minor >= 11);
}
