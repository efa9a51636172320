import type { IntegrationContext } from '../../agent/integration.ts';
import type { Collector, FreshFactsRequest } from '../../agent/ports.ts';
import type { Observation } from '../../model/observation.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import { sharingReads } from '../shared/shared-reads.ts';
import type { HostsEngine } from './engine.ts';
import { hostsSourceName } from './source.ts';

const inventoryEveryMs = 2_000;
/**
 * Delay between the first SSH logins to successive hosts. By default, a jump host starts dropping connections at 10
 * concurrent handshakes (MaxStartups).
 */
const loginGapMs = 50;

export const defaultHostPollIntervalMs = (hosts: number): number => Math.max(5_000, hosts * 75);

export function hostsCollector(
  engine: HostsEngine,
  intervalMs: number,
  { clock, timer }: IntegrationContext,
): Collector {
  const { connections } = engine;
  const rounds: RepeatingTask[] = [];
  const cancels: (() => void)[] = [];
  const inventory = (): Observation => ({
    source: hostsSourceName,
    observedAtMs: clock.nowMs(),
    kind: 'inventory',
    part: engine.inventory(),
  });
  const readFacts = async ({ timeoutMs }: FreshFactsRequest): Promise<Observation[]> => {
    // Skip hosts that are known to be unreachable, which would only use up the timeout. Their state stays unknown.
    const reachable = connections.filter(({ host }) => host.failure === null);
    await Promise.all(reachable.map((one) => one.pollForGuard(AbortSignal.timeout(Math.floor(timeoutMs * 0.9)))));
    return [inventory()];
  };
  return {
    name: hostsSourceName,
    start(emit, report) {
      Object.assign(engine.sink, { emit, report });
      for (const warning of engine.skipped) report(warning);
      for (const [i, connection] of connections.entries()) {
        const begin = () => rounds.push(startRepeatingTask({ clock, timer, intervalMs }, () => connection.poll()));
        cancels.push(timer.setAt(clock.nowMs() + i * loginGapMs, begin));
      }
      const publish = async () => {
        // Wait until every host has been tried, so that none is reported as unreachable too early.
        if (connections.every(({ host }) => host.isReachable || host.failure !== null)) emit([inventory()]);
      };
      const everyMs = Math.max(inventoryEveryMs, intervalMs / 4);
      rounds.push(
        startRepeatingTask({ clock, timer, intervalMs: everyMs }, () =>
          publish().catch(({ message }) => report(message)),
        ),
      );
    },
    stop() {
      for (const cancel of cancels.splice(0)) cancel();
      for (const round of rounds.splice(0)) round.end();
      Object.assign(engine.sink, { emit: () => {}, report: () => {} });
    },
    readFacts: sharingReads(
      (request, done) =>
        void readFacts(request).then(
          (observations) => done({ ok: true, observations }),
          ({ message }) => done({ ok: false, code: 'ENGINE_UNREACHABLE', message }),
        ),
    ),
  };
}
