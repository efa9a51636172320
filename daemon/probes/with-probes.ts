import type { Monitor } from '../../agent/monitor/monitor.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Probe } from '../../config/sli.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import type { IntegrationPorts, OpenedIntegrations } from '../open-integrations.ts';
import { Prober, probeSource } from './prober.ts';
import type { ProbeTime } from './send-probe.ts';

/**
 * Adds the configured probes as a queried source. They are no integration, since they follow the engines' inventory.
 * @param monitorOf undefined on a standby, which sends no probe
 */
export function withProbes(
  opened: OpenedIntegrations,
  probes: readonly Probe[],
  { clock, timer, isStopped }: ProbeTime & Pick<IntegrationPorts, 'isStopped'>,
  monitorOf: () => Monitor | undefined,
): OpenedIntegrations {
  if (probes.length === 0) return opened;
  const stops: (() => void)[] = [];
  const collector: Collector = {
    name: probeSource,
    start(emit, report) {
      for (const probe of probes) {
        const prober = new Prober(probe, { clock, timer, emit, report });
        const task = startRepeatingTask({ clock, timer, intervalMs: probe.every }, async () => {
          const monitor = monitorOf();
          if (isStopped?.()) prober.stop();
          else if (monitor) prober.round(monitor).catch((error: Error) => report(error.message));
        });
        stops.push(task.end, () => prober.stop());
      }
    },
    stop() {
      for (const stop of stops.splice(0)) stop();
    },
    readFacts: (_, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
  const role = { name: probeSource, trust: 'queried', owns: [], actions: [] } as const;
  return { ...opened, roles: [...opened.roles, role], collectors: [...opened.collectors, collector] };
}
