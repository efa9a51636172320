import { setTimeout } from 'node:timers/promises';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import {
  type HostActionHandler,
  type HostCommand,
  HostFailure,
  type HostFeatureContext,
  hostRefusedExitCode,
  type SshHost,
} from './feature.ts';
import type { HostSystemSettings } from './system-settings.ts';
import { matchesHostSelector, type SshTarget } from './targets.ts';

export const isRebootAllowed = ({ reboot }: HostSystemSettings, host: SshTarget): boolean =>
  typeof reboot === 'boolean' ? reboot : matchesHostSelector(host, reboot);

/** The request names the current boot id, so a repeated or delayed request cannot reboot the host twice. */
export const rebootCommand: HostCommand = {
  name: 'reboot',
  access: {
    changes:
      'reboots the host, unless an inhibitor blocks it, packages are being installed, or the newest kernel has no initramfs',
  },
  args: [{ pattern: '[0-9a-f-]{36}' }],
  script: `read -r boot </proc/sys/kernel/random/boot_id
[ "$boot" = "$1" ] || refuse 'the host has rebooted since'
obstacles=$(system_reboot_obstacles)
[ -z "$obstacles" ] || refuse "$obstacles"
! lslocks -nu -o PATH 2>/dev/null | grep -Eq '/dpkg/lock$|/[.]rpm[.]lock$' || refuse 'packages are being installed'
systemctl reboot`,
};

/**
 * How long after being journaled an action may still reach the host. Until then, an action that shows no effect counts
 * as unknown rather than as not applied.
 */
export const hostActionArrivalMsMax = 60_000;
const retryMs = 1_000;

export function rebootHandler(
  settings: HostSystemSettings,
  { hosts, clock }: HostFeatureContext,
): HostActionHandler<'node.reboot'> {
  const hostOf = (id: string): SshHost => {
    const host = hosts.find(({ name }) => name === id);
    if (host === undefined) throw new Error(`${id} is not a configured host`);
    return host;
  };
  return {
    async prepare({ spec, signal }) {
      const host = hostOf(spec.target.id);
      if (!isRebootAllowed(settings, host))
        throw new Error(`the setting \`reboot\` does not allow a reboot of ${host.name}`);
      await host.refresh(['system'], signal);
      const { bootId } = host.system!;
      return async () => {
        const reply = await host.call('reboot', [bootId], signal).catch(nullIfUnreachable);
        if (reply?.code === hostRefusedExitCode || reply?.code === 1)
          return refusedActionResponse(reply.lines.join(' ').slice(0, 300));
        return awaitNewBoot(host, bootId, signal);
      };
    },
    async readBack({ spec, signal }, intendedAtMs) {
      const host = hostOf(spec.target.id);
      await host.refresh(['system'], signal);
      const { upSinceMs, state, bootId } = host.system!;
      // Allow 1 s of slack, because the boot time is reported in whole seconds.
      if (upSinceMs > intendedAtMs - 1_000) return booted(host);
      const mayFollow = state === 'stopping' || clock.nowMs() - intendedAtMs < hostActionArrivalMsMax;
      return {
        status: mayFollow ? 'unknown' : 'refused',
        detail: `${host.name} is ${state}, still with boot id ${bootId}`,
      };
    },
  };
}

const booted = ({ name, system }: SshHost): EngineActionResponse =>
  okActionResponse(`${name} is up with boot id ${system?.bootId}`);

function nullIfUnreachable(error: unknown): null {
  if (error instanceof HostFailure) return null;
  throw error;
}

async function awaitNewBoot(host: SshHost, bootId: string, signal: AbortSignal): Promise<EngineActionResponse> {
  while (!signal.aborted) {
    await host.refresh(['system'], AbortSignal.any([signal, AbortSignal.timeout(10_000)])).catch(nullIfUnreachable);
    if (host.system?.bootId !== bootId) return booted(host);
    await setTimeout(retryMs);
  }
  return unknownActionResponse(`${host.name} was asked to reboot and is not back yet`);
}
