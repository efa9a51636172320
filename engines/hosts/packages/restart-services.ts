import type { Clock } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
} from '../../../model/actions/action-answer.ts';
import type { ActionRequest } from '../../shared/polled-engine.ts';
import { type HostActionHandler, hostRefusedExitCode } from '../feature.ts';
import { hostActionArrivalMsMax } from '../reboot.ts';
import type { HostPackageState } from './host-state.ts';
import { staleServicesOf } from './services.ts';

export function restartServicesHandler(
  states: ReadonlyMap<string, HostPackageState>,
  clock: Clock,
): HostActionHandler<'node.restart-services'> {
  /** The services that still need the action, as `NAME=RUN`. */
  const readDue = async ({ spec: { target, params }, signal }: ActionRequest<'node.restart-services'>) => {
    const state = states.get(target.id);
    if (state === undefined) throw new Error(`${target.id} is not a configured host`);
    await state.host.refresh(['system', 'packages'], signal);
    await state.updateListing();
    const { host, status, current } = state;
    if (!status?.running.services || current === null) throw new Error(`the services of ${host.name} cannot be read`);
    const services = new Map(status.running.services.map((one) => [one.name, one]));
    const stale = staleServicesOf(status.running, current.replaced);
    const names = new Set([
      ...(params.ifStale?.split(' ') ?? []).filter((name) => stale.includes(name)),
      ...(params.ifDown?.split(' ') ?? []).filter((name) => services.get(name)?.state !== 'running'),
    ]);
    return { host, due: [...names].map((name) => `${name}=${services.get(name)?.run || 'none'}`) };
  };
  const none = okActionResponse('no service needs a restart');
  return {
    async prepare(request) {
      const { host, due } = await readDue(request);
      return async () => {
        if (due.length === 0) return none;
        const { code, lines } = await host.call('services-restart', due, request.signal);
        const detail = lines.join(' ').slice(0, 1_000);
        // Otherwise the services would be verified by their state before the restart.
        if (code === 0) await host.refresh(['packages'], request.signal);
        if (code === 0) return detail === '' ? none : okActionResponse(`restarting ${detail}`);
        return code === hostRefusedExitCode ? refusedActionResponse(detail) : partialActionResponse(detail);
      };
    },
    async readBack(request, intendedAtMs) {
      const { due } = await readDue(request);
      if (due.length === 0) return none;
      const status = clock.nowMs() - intendedAtMs < hostActionArrivalMsMax ? 'unknown' : 'refused';
      return { status, detail: `not restarted: ${due.map((one) => one.split('=')[0]).join(' ')}` };
    },
  };
}
