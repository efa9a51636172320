import type { CheckContext, Subject } from '../../../agent/integration.ts';
import { withEngine } from '../hosts.ts';
import type { Settings } from '../settings.ts';

/** The answer to the question `logs`. */
export function lastLinesOf(settings: Settings, { id }: Subject, context: CheckContext): Promise<readonly string[]> {
  const [name, unit = ''] = id.split('/');
  return withEngine(settings, context, async ({ connections }) => {
    const host = connections.find((one) => one.host.name === name)?.host;
    return (
      (await host?.call('logs', [unit], context.signal))?.lines.map((line) => line.slice(0, 2_000)).slice(-100) ?? []
    );
  });
}
