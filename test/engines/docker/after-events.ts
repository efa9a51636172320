import { containerToInstance } from '../../../engines/docker/container.ts';
import { containerHistory } from '../../../engines/docker/history.ts';
import { memoryKillConditions } from '../../../engines/docker/memory-kills.ts';
import { type ContainerOptions, fakeContainer } from './container.ts';

const atMs = (seconds: number) => Date.parse('2026-01-05T08:00:00Z') + 1_000 * seconds;
export const timeAt = (seconds: number) => new Date(atMs(seconds)).toISOString();

/**
 * What is known of a container that first started at second 0.
 * @param events each as `SECOND ACTION`, followed by its exit code or signal
 */
export function afterEvents(
  events: readonly string[],
  nowS: number,
  options: ContainerOptions = {},
  OOMKilled = false,
) {
  const history = containerHistory();
  let startedAt = '';
  for (const event of ['0 start', ...events]) {
    const [second, Action = '', number = ''] = event.split(' ');
    const Actor = { ID: 'worker-1', Attributes: { exitCode: number, signal: number } };
    history.recordEvent({ Type: 'container', Action, Actor, timeNano: 1e6 * atMs(Number(second)) });
    if (Action === 'start') startedAt = timeAt(Number(second));
  }
  const container = fakeContainer({ startedAt, memory: 2 ** 28, ...options });
  container.State.OOMKilled = OOMKilled;
  const instance = containerToInstance(container, 'host', history.observe(container));
  const killsAtMs = history.survivedKillsAtMs(container, atMs(nowS));
  return {
    exits: instance.exits.map(({ code, reason }) => `${code} ${reason}`),
    conditions: memoryKillConditions([{ instance, killsAtMs }], atMs(nowS)),
    keepsExiting: history.keepsExiting(container, atMs(nowS)),
  };
}
