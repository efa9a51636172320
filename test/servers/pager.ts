import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** A webhook that accepts every request and records it as `PATH BODY`. */
export async function startPager() {
  const calls: string[] = [];
  const server = createServer(async (request, reply) => {
    calls.push(`${request.url} ${await text(request)}`);
    reply.end();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, calls, close: () => void server.close() };
}

/** The keys of the alerts that PagerDuty would have opened for these calls, in order, and of those still open. */
export function pagerDutyAlertsOf(calls: readonly string[]) {
  const [opened, open] = [[] as string[], new Set<string>()];
  for (const call of calls.filter((one) => one.startsWith('/v2/enqueue '))) {
    const event = JSON.parse(call.slice(call.indexOf(' ')));
    const key = event.dedup_key.replace('homeostat-lab-', '');
    if (event.event_action === 'resolve') open.delete(key);
    else if (!open.has(key)) {
      opened.push(key);
      open.add(key);
    }
  }
  return { opened, open: [...open] };
}
