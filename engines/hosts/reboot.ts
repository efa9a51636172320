import { setTimeout } from 'node:timers/promises';
import type { ActionAnswer } from '../../agent/ports.ts';
import { type ActionHandler, type FeatureContext, type Host, HostFailure, refusedCode, type Verb } from './feature.ts';
import type { SystemSettings } from './system-settings.ts';
import { isSelected, type Target } from './targets.ts';

export const mayReboot = ({ reboot }: SystemSettings, host: Target): boolean =>
  typeof reboot === 'boolean' ? reboot : isSelected(host, reboot);

/** It names the boot that it ends, so a repeated or delayed request cannot reboot the host twice. */
export const rebootVerb: Verb = {
  name: 'reboot',
  args: [{ pattern: '[0-9a-f-]{36}' }],
  script: `read -r boot </proc/sys/kernel/random/boot_id
[ "$boot" = "$1" ] || refuse 'the host has rebooted since'
systemctl reboot`,
};

/** For so long after the intent, a request that shows no effect may still be on its way. */
export const inFlightMs = 60_000;
const retryMs = 1_000;

export function rebootHandler(
  settings: SystemSettings,
  { hosts, clock }: FeatureContext,
): ActionHandler<'node.reboot'> {
  const hostOf = (id: string): Host => {
    const host = hosts.find(({ name }) => name === id);
    if (host === undefined) throw new Error(`${id} is not a configured host`);
    return host;
  };
  return {
    async prepare({ spec, signal }) {
      const host = hostOf(spec.target.id);
      if (!mayReboot(settings, host)) throw new Error(`the setting \`reboot\` does not allow a reboot of ${host.name}`);
      await host.refresh(['system'], signal);
      const { bootId } = host.system!;
      return async () => {
        const reply = await host.call('reboot', [bootId], signal).catch(nullIfUnreachable);
        if (reply?.code === refusedCode || reply?.code === 1)
          return { status: 'refused', detail: reply.lines.join(' ').slice(0, 300) };
        return awaitNewBoot(host, bootId, signal);
      };
    },
    async readBack({ spec, signal }, intendedAtMs) {
      const host = hostOf(spec.target.id);
      await host.refresh(['system'], signal);
      const { upSinceMs, state, bootId } = host.system!;
      // systemd reports whole seconds.
      if (upSinceMs > intendedAtMs - 1_000) return booted(host);
      const mayFollow = state === 'stopping' || clock.nowMs() - intendedAtMs < inFlightMs;
      return {
        status: mayFollow ? 'unknown' : 'refused',
        detail: `${host.name} is ${state}, still with boot id ${bootId}`,
      };
    },
  };
}

const booted = ({ name, system }: Host): ActionAnswer => ({
  status: 'ok',
  detail: `${name} is up with boot id ${system?.bootId}`,
});

function nullIfUnreachable(error: unknown): null {
  if (error instanceof HostFailure) return null;
  throw error;
}

async function awaitNewBoot(host: Host, bootId: string, signal: AbortSignal): Promise<ActionAnswer> {
  while (!signal.aborted) {
    await host.refresh(['system'], AbortSignal.any([signal, AbortSignal.timeout(10_000)])).catch(nullIfUnreachable);
    if (host.system?.bootId !== bootId) return booted(host);
    await setTimeout(retryMs);
  }
  return { status: 'unknown', detail: `${host.name} was asked to reboot and is not back yet` };
}
