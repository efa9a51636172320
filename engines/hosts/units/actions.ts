import type { Clock, EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../../model/actions/action-answer.ts';
import type { ActionRequest } from '../../shared/polled-engine.ts';
import type { HostActionHandler, SshHost } from '../feature.ts';
import { hostActionArrivalMsMax } from '../reboot.ts';
import { type UnitOperation, unitOperations } from './settings.ts';
import { isStoppedOnPurpose, isUnitDown, type TrackedSystemdUnit } from './unit.ts';

/**
 * Reads the current state of an instance's unit from its host.
 * @throws Error if the unit cannot be read
 */
export type SystemdUnitReader = (
  instanceId: string,
  signal: AbortSignal,
) => Promise<readonly [SshHost, TrackedSystemdUnit]>;

type UnitAction = `instance.${UnitOperation}`;

const describe = (host: SshHost, { name, reading }: TrackedSystemdUnit) =>
  `${name} on ${host.name} is ${reading.activeState} (${reading.subState})`;

export function systemdUnitActions(
  read: SystemdUnitReader,
  clock: Clock,
): { [Name in UnitAction]: HostActionHandler<Name> } {
  const handler = (operation: UnitOperation): HostActionHandler<UnitAction> => ({
    async prepare(request) {
      const [host, unit] = await read(request.spec.target.id, request.signal);
      if (!(unit.settings.actions ?? unitOperations).includes(operation))
        throw new Error(`the setting \`actions\` of ${unit.name} does not allow ${operation}`);
      if (operation === 'restart' && isUnitDown(unit.reading) && isStoppedOnPurpose(unit))
        throw new Error(`${describe(host, unit)}: an administrator has stopped or disabled it`);
      // Skip the restart if systemd or an administrator has already restarted the unit since the guard's check.
      const isDone = operation === 'restart' && unit.reading.activeState === 'active' && startedSince(request, unit);
      return async () => (isDone ? okActionResponse(describe(host, unit)) : send(operation, host, unit, request, read));
    },
    async readBack(request, intendedAtMs) {
      const [host, unit] = await read(request.spec.target.id, request.signal);
      const detail = describe(host, unit);
      if (hasEffect(operation, request, unit, intendedAtMs)) return okActionResponse(detail);
      const mayFollow = unit.reading.hasJob || clock.nowMs() - intendedAtMs < hostActionArrivalMsMax;
      return { status: mayFollow ? 'unknown' : 'refused', detail };
    },
  });
  return {
    'instance.restart': handler('restart'),
    'instance.start': handler('start'),
    'instance.stop': handler('stop'),
  };
}

const startedSince = ({ startedAtMs }: ActionRequest, { reading }: TrackedSystemdUnit): boolean =>
  startedAtMs !== undefined && reading.startedAtMs !== null && reading.startedAtMs > (startedAtMs ?? 0);

function hasEffect(
  operation: UnitOperation,
  request: ActionRequest,
  unit: TrackedSystemdUnit,
  intendedAtMs: number,
): boolean {
  const { reading } = unit;
  if (operation === 'stop') return isUnitDown(reading);
  if (operation === 'start' && reading.activeState === 'active') return true;
  // The action took effect if the unit's start time is later than its previous one. If that is unknown, compare with
  // the time at which the action was journaled, allowing 1 s for rounding.
  return request.startedAtMs == null ? (reading.startedAtMs ?? 0) > intendedAtMs - 1_000 : startedSince(request, unit);
}

/**
 * Sends the start, stop or restart to systemd without waiting for it to finish. systemd completes an accepted job even
 * if the SSH connection is lost.
 */
async function send(
  operation: UnitOperation,
  host: SshHost,
  unit: TrackedSystemdUnit,
  request: ActionRequest,
  read: SystemdUnitReader,
): Promise<EngineActionResponse> {
  const args = operation === 'restart' ? [unit.name, unit.reading.invocationId ?? 'none'] : [unit.name];
  const { code, lines } = await host.call(operation, args, request.signal);
  if (code !== 0) return refusedActionResponse(lines.join(' ').slice(0, 300));
  // Read the unit again, so that verification does not use its state from before the action.
  const [, after] = await read(request.spec.target.id, request.signal);
  return okActionResponse(`systemd accepted the ${operation}; ${describe(host, after)}`);
}
