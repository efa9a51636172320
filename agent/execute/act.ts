import type { Action } from '../../model/action.ts';
import type { PreflightResult } from '../../model/actions/action-answer.ts';
import type { DecisionId } from '../../model/entity.ts';
import type { JournalRow } from '../../model/record.ts';
import { type Statement, statement, verbatimStatement } from '../../model/statement.ts';
import type { ActionCallResult, AddressedAction } from '../core.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { toSourceIds } from '../monitor/aliases.ts';
import { mapActionCallIds } from '../monitor/rename.ts';
import type { ActionCall, Actuator, Clock, Journal, KillSwitch, Lease } from '../ports.ts';
import { reasonWithDetail } from './execution.ts';
import { leasedCallMsMax } from './requests.ts';

export interface ActionPorts {
  readonly journal: Journal;
  readonly lease: Lease;
  readonly killSwitch: KillSwitch;
  readonly actuators: readonly Actuator[];
  readonly clock: Clock;
  readonly holder: string;
  /** An integration's measured latency; 0 if absent. */
  readonly latencyOf?: (integration: string) => number;
}

/**
 * Runs one action. This is the only path by which the agent changes the cluster.
 * 1. Check the kill switch and the lease.
 * 2. Commit the intent to the journal.
 * 3. Repeat both checks, because the lease may have run out during a slow write.
 * 4. Call the actuator.
 * All four happen synchronously. With an asynchronous journal, `sendAction` does steps 3 and 4 later.
 * @param action in state `intended`; its id is the idempotency key at the engine
 * @param timeoutMs timeout of the call; the lease must last as long, or be checked before each write
 * @param done called once with the result. If the agent itself refuses, this is called before the function returns, so
 * callers must queue the result.
 * @returns the journalled intent, or no rows if the action was refused first
 * @throws any journal error: the agent must stop if an intent is not durable
 */
export function performAction(
  action: Action,
  timeoutMs: number,
  ports: ActionPorts,
  done: (answer: ActionCallResult) => void,
): readonly JournalRow[] {
  if (actuatorFor(action, ports.actuators) === undefined) {
    const noActuator = statement('no-hands', { action: action.spec.name, integration: action.integration ?? null });
    done(refuse(reasonWithDetail('GUARD_UNSUPPORTED_ACTION', noActuator)));
    return [];
  }
  const early = whyNotWrite(ports, { epoch: action.epoch, timeoutMs });
  if (early !== null) {
    done(refuse(early));
    return [];
  }
  const rows = ports.journal.append(ports.clock.nowMs(), [action]);
  if (ports.journal.whenDurable === undefined) sendAction(action, timeoutMs, ports, done);
  return rows;
}

/**
 * Sends an action that the journal has already recorded as about to run. Rechecks the kill switch and the lease
 * immediately before the call.
 */
export function sendAction(
  action: Action,
  timeoutMs: number,
  ports: ActionPorts,
  done: (answer: ActionCallResult) => void,
): void {
  const late = whyNotWrite(ports, { epoch: action.epoch, timeoutMs });
  if (late !== null) done(refuse(late));
  else callActuator(actuatorFor(action, ports.actuators)!, action, timeoutMs, ports, done);
}

/**
 * Asks the engine whether an earlier call took effect. Reading needs neither the kill switch nor the lease. Withdrawing
 * an expired request is a write and does, but any epoch will do, since it may be a predecessor's request.
 */
export function readBackAction(
  action: Action,
  timeoutMs: number,
  ports: ActionPorts,
  done: (answer: ActionCallResult) => void,
): void {
  const actuator = actuatorFor(action, ports.actuators);
  if (actuator === undefined) {
    done({ status: 'unknown', detail: statement('cannot-read-back', { action: action.spec.name }) });
    return;
  }
  actuator.readBack({ ...callOf(action, timeoutMs), mayWithdraw: mayWrite(ports) }, action.atMs, done);
}

/** Asks the engine whether it would take an action. That changes nothing, so it needs no lease. */
export function preflightAction(
  action: AddressedAction,
  timeoutMs: number,
  actuators: readonly Actuator[],
  done: (result: PreflightResult) => void,
): void {
  try {
    actuatorFor(action, actuators)?.preflight?.(callOf(action, timeoutMs), done);
  } catch (error) {
    done({ status: 'unknown', detail: (error as Error).message });
  }
}

/** Lets the actuators remove the temporary settings of finished calls. That completes those calls, in any epoch. */
export function cleanUpAfterActions(
  ports: ActionPorts,
  { decisions }: Pick<Knowledge, 'decisions'>,
  onProblem: (source: string, problem: string) => void,
): void {
  const isUnderWay = (id: string) => {
    const outcome = decisions.get(id as DecisionId)?.outcome;
    // A harmful canary that could not return must not spread.
    return outcome === null || (outcome?.experiment === 'worse' && outcome.undone !== 'undone');
  };
  for (const { name, cleanUp } of ports.actuators)
    if (cleanUp && mayWrite(ports)) cleanUp((problem) => onProblem(name, problem), isUnderWay);
}

const mayWrite = (ports: ActionPorts): boolean => whyNotWrite(ports) === null;

function callActuator(
  actuator: Actuator,
  action: Action,
  timeoutMs: number,
  ports: ActionPorts,
  done: (answer: ActionCallResult) => void,
): void {
  const beforeWrite = (hasBegun: boolean): string | null => {
    if (whyNotWrite(ports, { epoch: action.epoch, hasBegun: true }))
      return 'the agent lost its lease before the request was sent';
    return whyNotWrite(ports, { hasBegun }) && 'the emergency stop is engaged';
  };
  const latencyMs = ports.latencyOf?.(actuator.name) ?? 0;
  const isLong = latencyMs > 0 || timeoutMs > leasedCallMsMax;
  try {
    actuator.apply({ ...callOf(action, timeoutMs), ...(isLong && { latencyMs, whyNotWrite: beforeWrite }) }, done);
  } catch (error) {
    // The request may have been sent before the adapter threw, so the status is unknown, not refused.
    const detail = statement('engine-failed', { integration: actuator.name, detail: (error as Error).message });
    done({ status: 'unknown', detail });
  }
}

function callOf(
  action: AddressedAction & Partial<Pick<Action, 'experiment' | 'purpose'>>,
  timeoutMs: number,
): ActionCall {
  const { id, incidentId, spec, epoch, generation, startedAtMs, knownAs, unavailableMax } = action;
  const pace = unavailableMax !== undefined && { unavailableMax };
  const part = action.experiment?.stage === 'canary' && { isCanary: true as const };
  const back = action.purpose === 'undo' && { isReturn: true as const };
  const call = { actionId: id, incidentId, spec, epoch, generation, startedAtMs, timeoutMs, ...pace, ...part, ...back };
  return knownAs === undefined ? call : mapActionCallIds(call, toSourceIds(knownAs));
}

/**
 * Finds the actuator of the action's integration. Actions in older journals name no integration, so they match on
 * action type alone.
 */
function actuatorFor({ integration, spec }: AddressedAction, actuators: readonly Actuator[]): Actuator | undefined {
  return actuators.find(
    ({ name, actions }) => actions.has(spec.name) && (integration === undefined || name === integration),
  );
}

interface Write {
  /** Any epoch will do without it. */
  readonly epoch?: number;
  readonly timeoutMs?: number;
  /** The emergency stop leaves nothing half done. */
  readonly hasBegun?: boolean;
}

/** Why the emergency stop or the lease forbids a write now; null if neither does. */
function whyNotWrite(ports: ActionPorts, { epoch: planned, timeoutMs = 0, hasBegun }: Write = {}): Statement | null {
  const stop = hasBegun ? null : ports.killSwitch.engaged();
  if (stop !== null) return reasonWithDetail('GUARD_STOP', verbatimStatement(stop));
  const nowMs = ports.clock.nowMs();
  const grant = ports.lease.current(ports.holder, nowMs);
  if (grant === null) return reasonWithDetail('GUARD_LEASE', statement('lease-not-held'));
  const { epoch } = grant;
  if (planned !== undefined && epoch !== planned)
    return reasonWithDetail('GUARD_LEASE', statement('lease-of-other-epoch', { epoch, planned }));
  const leftMs = grant.expiresAtMs - nowMs;
  if (leftMs < Math.min(timeoutMs, leasedCallMsMax))
    return reasonWithDetail('GUARD_LEASE', statement('lease-too-short', { leftMs, timeoutMs }));
  return null;
}

const refuse = (detail: Statement): ActionCallResult => ({ status: 'refused', detail });
