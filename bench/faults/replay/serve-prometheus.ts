import { once } from 'node:events';
import { Agent, get } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { OutboundError } from '../../../net/error.ts';
import { OutboundHttp } from '../../../net/http-client.ts';
import { replace } from '../../../test/recordings/harness/replace.ts';
import { type Prometheus, startPrometheus } from '../../prediction/prometheus.ts';
import type { PrometheusEvidence } from '../record/prometheus.ts';
import type { ReplayTime } from './replay-time.ts';
import { remoteWrite, samplesOf } from './samples.ts';

/** What an empty server with the recorded samples answers truly. */
const evaluatedPaths = /^(query|query_range|series|labels|label\/.+|status\/buildinfo)$/;

const jsonResponse = (statusCode: number, body: Buffer): Readable =>
  Object.assign(Readable.from([body]), { statusCode, headers: { 'content-type': 'application/json' } });

/**
 * Answers the agent's queries from a real Prometheus, which is given each sample only when its time has come, so that
 * no query can see the future. Requests to any other address are refused.
 */
export async function servePrometheus(
  { series, documents }: PrometheusEvidence,
  time: ReplayTime,
  folder: string,
  unanswered: Set<string>,
): Promise<Prometheus> {
  const waiting = samplesOf(series);
  const server = await startPrometheus('/dev/null', join(folder, 'tsdb'), '--web.enable-remote-write-receiver');
  const agent = new Agent({ keepAlive: true });
  const answer = async (url: URL): Promise<Readable> => {
    const path = url.origin === server.url ? url.pathname.replace('/api/v1/', '') : '';
    if (path in documents)
      return jsonResponse(200, Buffer.from(JSON.stringify({ status: 'success', data: documents[path] })));
    if (!evaluatedPaths.test(path)) throw new OutboundError('broken', 'it is not in the recording');
    const nowMs = time.clock.nowMs();
    const firstLater = waiting.findIndex(({ visibleAtMs }) => visibleAtMs > nowMs);
    const due = waiting.splice(0, firstLater < 0 ? waiting.length : firstLater);
    if (due.length > 0) await remoteWrite(server.url, due);
    if (path === 'query' && !url.searchParams.has('time')) url.searchParams.set('time', String(nowMs / 1_000));
    const [response] = await once(get(url, { agent }), 'response');
    return jsonResponse(response.statusCode, await buffer(response));
  };
  const stream = (address: string | URL) =>
    time
      .hold(() => answer(new URL(address)))
      .catch((error) => {
        unanswered.add(`${String(address).split('?')[0]}: ${error.message}`);
        throw error;
      });
  const opened = new AsyncDisposableStack();
  opened.use(server);
  opened.defer(() => agent.destroy());
  opened.use(replace(OutboundHttp.prototype, 'stream', stream));
  return { url: server.url, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}
