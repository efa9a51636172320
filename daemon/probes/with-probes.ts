import type { Monitor } from '../../agent/monitor/monitor.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Probe } from '../../config/sli.ts';
import { isSameData } from '../../model/collections/same-data.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import type { IntegrationPorts, OpenedIntegrations } from '../open-integrations.ts';
import { Prober, probeSource } from './prober.ts';
import type { ProbeTime } from './send-probe.ts';

const followEveryMs = 2_000;

/**
 * Adds the configured probes as a queried source. They are no integration, since they follow the engines' inventory.
 * @param probesOf the owner may accept a probe while the agent runs
 * @param monitorOf undefined on a standby, which sends no probe
 */
export function withProbes(
  opened: OpenedIntegrations,
  probesOf: () => readonly Probe[],
  { clock, timer, isStopped }: ProbeTime & Pick<IntegrationPorts, 'isStopped'>,
  monitorOf: () => Monitor | undefined,
): OpenedIntegrations {
  const stops: (() => void)[] = [];
  const stopProbes = () => {
    for (const stop of stops.splice(0)) stop();
  };
  let watch: { end(): void } | undefined;
  const collector: Collector = {
    name: probeSource,
    start(emit, report) {
      let started: readonly Probe[] = [];
      const follow = async () => {
        const probes = probesOf();
        if (probes === started || isSameData(probes, started)) return;
        stopProbes();
        started = probes;
        for (const probe of probes) {
          const prober = new Prober(probe, { clock, timer, emit, report });
          const task = startRepeatingTask({ clock, timer, intervalMs: probe.every }, async () => {
            const monitor = monitorOf();
            if (isStopped?.()) prober.stop();
            else if (monitor) prober.round(monitor).catch((error: Error) => report(error.message));
          });
          stops.push(task.end, () => prober.stop());
        }
      };
      void follow();
      watch = startRepeatingTask({ clock, timer, intervalMs: followEveryMs }, follow);
    },
    stop() {
      watch?.end();
      stopProbes();
    },
    readFacts: (_, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
  return { ...opened, roles: withProbeRole(opened.roles, probesOf()), collectors: [...opened.collectors, collector] };
}

/** The source is listed only once there is a probe. */
export function withProbeRole(
  roles: OpenedIntegrations['roles'],
  probes: readonly Probe[],
): OpenedIntegrations['roles'] {
  if (probes.length === 0 || roles.some(({ name }) => name === probeSource)) return roles;
  return [...roles, { name: probeSource, trust: 'queried', owns: [], actions: [] }];
}
