import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from './pages.ts';

/** The pages, each on a loopback port of its own, with an account of what each scraper was given. */
export interface Exporters {
  readonly addresses: readonly string[];
  readonly served: { daemon: number; prometheus: number };
  /** Resolves when the daemon begins its next round, before any of that is counted. */
  nextRound(signal: AbortSignal): Promise<unknown>;
  /** Series that the daemon must have stored of the rounds that it has finished. */
  expectedSeries(): number;
}

export async function serveExporters(pages: readonly Page[], opened: AsyncDisposableStack): Promise<Exporters> {
  const served = { daemon: 0, prometheus: 0 };
  const rounds = new EventEmitter();
  const scrapedAtMs = pages.map((): number[] => []);
  let daemonRequests = 0;
  const listen = async (page: Page, index: number) => {
    const server = createServer(async ({ headers }, response) => {
      const who = headers['user-agent']?.startsWith('Prometheus/') ? 'prometheus' : 'daemon';
      if (who === 'daemon' && daemonRequests++ % pages.length === 0) rounds.emit('round');
      // Whoever waits for the round reads the counters first.
      await new Promise(setImmediate);
      const nowMs = Date.now();
      served[who] += page.series;
      if (who === 'daemon') scrapedAtMs[index]!.push(nowMs);
      response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(page.text(nowMs));
    });
    server.keepAliveTimeout = 60_000;
    await once(server.listen(0, '127.0.0.1'), 'listening');
    opened.defer(() => server.close().closeAllConnections());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  return {
    addresses: await Promise.all(pages.map(listen)),
    served,
    nextRound: (signal) => once(rounds, 'round', { signal }),
    expectedSeries: () => pages.reduce((sum, page, index) => sum + seriesOf(page, scrapedAtMs[index]!), 0),
  };
}

/** The first round is read for the inventory alone. Memory and network errors take one scrape, CPU and latency two. */
function seriesOf(page: Page, scrapedAtMs: readonly number[]): number {
  const [second, beforeLast, last] = [1, -2, -1].map((at) => page.replacedAt(scrapedAtMs.at(at)!));
  const latencies = 4;
  return 2 * (page.containers + last! - second!) + (page.containers + beforeLast! - second!) + latencies;
}
