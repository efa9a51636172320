import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { systemTime } from '../../../daemon/system-clock.ts';

/* A process that sends one call through an integration, and runs until it is killed. */

const { kind, settings, call } = JSON.parse(process.argv[2] ?? '');
const integration = builtInIntegrations.find((one) => one.kind === kind)!;
const kept = { read: () => null, write: () => {} };
const context = {
  ...systemTime,
  pathOf: String,
  calls: { take: () => true, used: () => 0, perMinute: Infinity },
  kept,
};
const opened = await integration.open(integration.settings.parse(settings), context as never);
if (!opened.ok) throw new Error(JSON.stringify(opened));
await new Promise<void>((seen) =>
  opened.collector.start((batch) => batch.some((one) => one.kind === 'inventory') && seen(), console.error),
);
opened.actuator?.apply(call, console.error);
