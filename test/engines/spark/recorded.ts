import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { IntegrationContext } from '../../../agent/integration.ts';
import { settings } from '../../../engines/spark/settings.ts';
import { openSpark } from '../../../engines/spark/spark.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { keptInMemory } from '../kept.ts';

export const fixtures = join(import.meta.dirname, '../../fixtures/spark');
export const recorded = JSON.parse(readFileSync(join(fixtures, 'recorded.json'), 'utf8'));
export const recordedAtMs = Date.parse('2026-12-26T11:56:10Z');

const numbers = { heap: 1, driver: 3, streams: 4, skew: 5 };
export const idOf = (name: keyof typeof numbers): string => `application_1798286059967_000${numbers[name]}`;

/** One server as ResourceManager, web proxy and History Server, which replays the recorded responses by path. */
export async function replaying() {
  const responses: Record<string, unknown> = {
    ...structuredClone(recorded.responses),
    '/ws/v1/cluster/info': { clusterInfo: { haState: 'ACTIVE' } },
    '/ws/v1/cluster/apps': { apps: { app: recorded.apps } },
  };
  const requests: { path: string; cookie: string | undefined }[] = [];
  const server = createServer(({ url = '', headers: { cookie } }, reply) => {
    const path = url.split('?')[0]!;
    const body = responses[path];
    requests.push({ path, cookie });
    reply.writeHead(body === undefined ? 404 : 200).end(typeof body === 'string' ? body : JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, responses, requests };
}

/** The integration on a clock that only `poll` moves. */
export async function watching(given: object, startMs = recordedAtMs) {
  let nowMs = startMs;
  const context = { clock: { nowMs: () => nowMs }, calls: { take: () => true }, kept: keptInMemory(), pathOf: String };
  const spark = await openSpark(settings.parse(given), context as unknown as IntegrationContext);
  return {
    spark,
    poll(afterMs = 10_000) {
      nowMs += afterMs;
      return spark.look(AbortSignal.timeout(20_000), false);
    },
  };
}

export const typesIn = ({ conditions = [] }: InventoryPart): string[] => conditions.map(({ type }) => type).sort();
