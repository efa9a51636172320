import type { Integration } from '../../agent/integration.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { containerAccessOf } from '../container-access.ts';
import type { IntegrationPorts, OpenedIntegrations } from '../open-integrations.ts';
import { CommandRunner, type CommandRunnerPorts, commandSource } from './command-runner.ts';
import { runReading } from './run-reading.ts';

const checkEveryMs = 500;

/**
 * Adds the accepted probes, inspections and gauges as a collector. It is added without any too, because the owner may
 * accept the first while the agent runs.
 * @param commands only accepted entries; the same object until the file changes
 * @param acting null on a standby, which runs nothing
 */
export function withCommands(
  opened: OpenedIntegrations,
  commands: CommandRunnerPorts['commands'],
  { config, integrations }: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  acting: CommandRunnerPorts['acting'],
): OpenedIntegrations {
  const { clock, timer, isStopped } = ports;
  const containerOf = containerAccessOf(config, integrations, ports);
  const stops: (() => void)[] = [];
  const collector: Collector = {
    name: commandSource,
    start(emit) {
      const runner = new CommandRunner({
        ...{ clock, commands, emit },
        acting: () => (isStopped?.() ? null : acting()),
        run: (monitor, reading) =>
          runReading(monitor, reading, { containerOf, commandsFile: config.commands ?? config.file }),
      });
      const task = startRepeatingTask({ clock, timer, intervalMs: checkEveryMs }, async () => runner.startDue());
      stops.push(task.end, () => runner.end());
    },
    stop() {
      for (const stop of stops.splice(0)) stop();
    },
    readFacts: (_, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
  return { ...opened, collectors: [...opened.collectors, collector] };
}
