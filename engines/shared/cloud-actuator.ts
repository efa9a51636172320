import type { ActionCall, Actuator, Clock, EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import {
  type LaunchCause,
  type NodeGroup,
  type NodeGroupMember,
  nodeGroupGeneration,
} from '../../model/capacity/node-group.ts';
import type { ActionId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { actionDeduplicator } from './action-deduplicator.ts';
import type { CloudProvider, NodeGroupControls } from './cloud-provider.ts';
import { type Preflight, preflightOf } from './preflight.ts';

/** A request had no effect: it was not sent, or the cloud rejected it. */
export class CloudRequestRejected extends Error {
  readonly launchCause: LaunchCause | undefined;

  constructor(message: string, launchCause?: LaunchCause) {
    super(message);
    this.launchCause = launchCause;
  }
}

/**
 * How long an unanswered request may still take effect. Until then, an unchanged group does not prove that it failed.
 */
const settleMs = 60_000;

const messageOf = (error: unknown): string => (error as Error).message;
const memberOf = ({ members }: NodeGroup, id: string) => members.find((member) => member.id === id);

/**
 * Runs node group actions against a cloud API. AWS and OpenStack accept no idempotency key, so each action reads the
 * group first. No request is sent while the outcome of an earlier one for the group is unknown.
 */
class CloudActions {
  readonly #cloud: CloudProvider;
  readonly #clock: Clock;
  readonly #openedAtMs: number;
  /** By node group id, the action whose outcome is still unknown, and the time until which it may take effect. */
  readonly #inDoubt = new Map<string, { readonly actionId: ActionId; readonly untilMs: number }>();

  constructor(cloud: CloudProvider, clock: Clock) {
    this.#cloud = cloud;
    this.#clock = clock;
    this.#openedAtMs = clock.nowMs();
  }

  async perform(call: ActionCall, preflight?: Preflight): Promise<EngineActionResponse> {
    if (preflight) return this.#send(call, preflight);
    const { actionId, spec } = call;
    const earlier = this.#inDoubt.get(spec.target.id);
    if (earlier && this.#clock.nowMs() < earlier.untilMs)
      return refusedActionResponse(
        t`${earlier.actionId} may still be changing ${spec.target.id}; try again in a minute`,
      );
    this.#inDoubt.set(spec.target.id, { actionId, untilMs: Infinity });
    const answer = await this.#send(call);
    if (answer.status !== 'unknown') this.#inDoubt.delete(spec.target.id);
    else this.#inDoubt.set(spec.target.id, { actionId, untilMs: this.#clock.nowMs() + settleMs });
    return answer;
  }

  async #send(call: ActionCall, preflight?: Preflight): Promise<EngineActionResponse> {
    const { spec, generation, timeoutMs } = call;
    const endsAtMs = this.#clock.nowMs() + timeoutMs;
    const controls = await this.#cloud.control(spec.target.id, AbortSignal.timeout(timeoutMs)).catch(messageOf);
    if (typeof controls === 'string') return (preflight ? unknownActionResponse : refusedActionResponse)(controls);
    const { group } = controls;
    if (generation !== null && generation !== nodeGroupGeneration(group))
      return refusedActionResponse(t`${group.id} has changed since the plan was made`);
    const refusal = refusalReason(spec, controls);
    if (refusal !== null) return refusedActionResponse(refusal);
    if (isInTargetState(spec, group)) return okActionResponse(t`${group.id} is in that state already`);
    await preflight?.stopBeforeWrite();
    if (spec.name === 'node-group.grow') return this.#grow(controls, spec.params.to, call.actionId, endsAtMs);
    return change(spec, controls).then(
      () => okActionResponse(t`the cloud has accepted the change of ${group.id}`),
      (error) => failed(error, 'refused'),
    );
  }

  async #grow(
    controls: NodeGroupControls,
    to: number,
    actionId: ActionId,
    endsAtMs: number,
  ): Promise<EngineActionResponse> {
    const { id, desired } = controls.group;
    let [count, slowestMs] = [desired, 0];
    while (count < to) {
      const sentAtMs = this.#clock.nowMs();
      // Stop if the next request might not finish before the deadline. After a timeout, no action could change the
      // group for a minute.
      if (count > desired && endsAtMs - sentAtMs < 2 * slowestMs)
        return { status: 'partial', resumable: true, detail: t`${id} has ${count} of ${to} nodes` };
      try {
        count = await controls.grow(to, actionId);
      } catch (error) {
        return failed(error, count > desired ? 'partial' : 'refused');
      }
      slowestMs = Math.max(slowestMs, this.#clock.nowMs() - sentAtMs);
    }
    return okActionResponse(t`${id} has ${count} of ${to} nodes`);
  }

  async readBack(call: ActionCall, intendedAtMs: number): Promise<EngineActionResponse> {
    const { actionId, spec, timeoutMs } = call;
    // Check whether the request may still take effect before reading the group. In the other order, a change applied
    // just after the read could be reported as failed.
    const isInDoubt = this.#mayTakeEffect(call, intendedAtMs);
    const controls = await this.#cloud.control(spec.target.id, AbortSignal.timeout(timeoutMs));
    const { id, desired } = controls.group;
    if (isInTargetState(spec, controls.group)) {
      if (this.#inDoubt.get(id)?.actionId === actionId) this.#inDoubt.delete(id);
      return okActionResponse(t`the cloud confirms the change of ${id}`);
    }
    if (isInDoubt) return unknownActionResponse(t`the cloud has not confirmed the change of ${id} yet`);
    if (spec.name === 'node-group.grow' && controls.createdBy?.(actionId))
      return { status: 'partial', resumable: true, detail: t`${id} has ${desired} of ${spec.params.to} nodes` };
    return refusedActionResponse(t`the cloud did not change ${id}`);
  }

  #mayTakeEffect({ actionId, spec, timeoutMs }: ActionCall, intendedAtMs: number): boolean {
    const nowMs = this.#clock.nowMs();
    const own = this.#inDoubt.get(spec.target.id);
    if (own?.actionId === actionId) return nowMs < own.untilMs;
    // An action that began less than one timeout ago belongs to this process, because failover takes longer. This
    // process has no request pending for it, so it cannot take effect any more.
    const wouldBeOurs = intendedAtMs >= this.#openedAtMs && nowMs - intendedAtMs < timeoutMs;
    return !wouldBeOurs && nowMs - intendedAtMs < settleMs;
  }
}

function failed(error: unknown, status: 'refused' | 'partial'): EngineActionResponse {
  if (!(error instanceof CloudRequestRejected)) return unknownActionResponse(messageOf(error));
  return { status, detail: error.message, ...(error.launchCause && { cause: error.launchCause }) };
}

/** Whether the group is already in the action's target state. */
function isInTargetState(spec: ActionSpec, group: NodeGroup): boolean {
  const state = 'member' in spec.params ? memberOf(group, spec.params.member)?.state : undefined;
  switch (spec.name) {
    case 'node-group.grow':
      return group.desired >= spec.params.to;
    case 'node-group.set-floor':
      return group.min === spec.params.to;
    case 'node-group.remove-node':
      return state === undefined || state === 'terminating';
    case 'node-group.park-node':
      return state === 'parked';
    case 'node-group.unpark-node':
      return state === 'starting' || state === 'running';
    default:
      return false;
  }
}

/**
 * Why the action is not allowed, or null. The clouds check some of this too, but only after the request and with less
 * clear errors.
 */
function refusalReason(spec: ActionSpec, controls: NodeGroupControls): string | null {
  const { id, control, min, max, desired } = controls.group;
  if (spec.name === 'node-group.set-floor') {
    if (control.by !== 'floor') return t`${id} has no autoscaler, so there is no minimum size to change`;
    if (spec.params.to < control.ownerFloor) return t`the configured minimum size of ${id} is ${control.ownerFloor}`;
  } else if (control.by !== 'agent') return t`an autoscaler controls ${id}; only its minimum size may be changed`;
  if (spec.name === 'node-group.grow' || spec.name === 'node-group.set-floor')
    return max !== null && spec.params.to > max ? t`the maximum size of ${id} is ${max}` : null;
  const member = memberIn(spec, controls.group);
  if (member === undefined) return t`the machine is not a member of ${id}`;
  if (isInTargetState(spec, controls.group) || spec.name === 'node-group.unpark-node') return null;
  if (member.isProtected) return t`${member.id} is protected: ${controls.whyProtected(member)}`;
  return spec.name === 'node-group.remove-node' && desired <= min ? t`the minimum size of ${id} is ${min}` : null;
}

function memberIn({ params }: ActionSpec, group: NodeGroup): NodeGroupMember | undefined {
  return 'member' in params ? memberOf(group, params.member) : undefined;
}

async function change(spec: ActionSpec, controls: NodeGroupControls): Promise<void> {
  if (spec.name === 'node-group.set-floor') return controls.setFloor!(spec.params.to);
  const member = memberIn(spec, controls.group)!;
  if (spec.name === 'node-group.park-node') return controls.park!(member);
  return spec.name === 'node-group.unpark-node' ? controls.unpark!(member) : controls.remove(member);
}

/** @param offered the actions that this cloud supports; others are refused */
export function cloudActuator(
  name: string,
  offered: readonly ActionName[],
  cloud: CloudProvider,
  clock: Clock,
): Actuator {
  const [actions, once, cloudActions] = [new Set(offered), actionDeduplicator(), new CloudActions(cloud, clock)];
  const perform = async (call: ActionCall, preflight?: Preflight) =>
    actions.has(call.spec.name)
      ? cloudActions.perform(call, preflight)
      : refusedActionResponse(t`${name} does not support ${call.spec.name}`);
  return {
    name,
    actions,
    apply: (call, done) => void once.run(call.actionId, () => perform(call)).then(done),
    preflight: preflightOf(perform),
    readBack: (call, intendedAtMs, done) =>
      void cloudActions
        .readBack(call, intendedAtMs)
        .catch((error) => unknownActionResponse(messageOf(error)))
        .then(done),
  };
}
