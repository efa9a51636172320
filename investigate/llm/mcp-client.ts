import type { Client, Tool } from '@modelcontextprotocol/client';
import type { LogStoreConfig } from '../../config/log-store.ts';
import { t } from '../../model/messages/language.ts';
import { OutboundError } from '../../net/error.ts';
import { OutboundHttp, rejectOnAbort } from '../../net/http-client.ts';

const timeoutMs = 30_000;

const bytesMax = 2 ** 20;

/** The SDK would quote the body, which for a wrong address is a page of HTML. */
function checkedTransport(response: Response, url: string): Response {
  const { status, headers } = response;
  const isPage = headers.get('content-type')?.includes('text/html');
  const { origin, pathname } = new URL(url);
  const address = `${origin}${pathname}`;
  if (status === 404 || status === 405 || (isPage && status < 400))
    throw new Error(
      t`${address} answered HTTP ${status}, and is no MCP endpoint with the Streamable HTTP transport. Its path is usually /mcp; the older SSE transport (/sse) is not supported.`,
    );
  if (isPage) throw new Error(t`${address} answered HTTP ${status}`);
  return response;
}

function explainRedirect(error: unknown): never {
  if (!(error instanceof OutboundError) || error.kind !== 'redirect') throw error;
  throw new Error(
    t`the server redirects to ${error.details.location ?? '?'}; if that is right, set it as \`logStore.url\``,
  );
}

/** One session. The client declares no capability, so the server can ask nothing of the agent or its model. */
export async function withClient<Result>(
  store: LogStoreConfig,
  use: (client: Client) => Promise<Result>,
): Promise<Result> {
  const { Client, StreamableHTTPClientTransport } = await import('@modelcontextprotocol/client');
  const [http, signal] = [new OutboundHttp(store), AbortSignal.timeout(timeoutMs)];
  const transport = new StreamableHTTPClientTransport(new URL(store.url), {
    // A GET would open a stream of notifications, which never ends.
    fetch: async (_url, { method, headers, body } = {}) =>
      method === 'GET'
        ? new Response(null, { status: 405 })
        : http
            .fetch(store.url, { method, headers: new Headers(headers), body: body?.toString(), signal, bytesMax })
            .then(
              (response) => (method === 'POST' ? checkedTransport(response, store.url) : response),
              explainRedirect,
            ),
  });
  const client = new Client({ name: 'homeostat', version: '1' });
  try {
    return await rejectOnAbort(
      client.connect(transport).then(() => use(client)),
      signal,
    );
  } finally {
    // A session that cannot be ended expires.
    await Promise.allSettled([transport.terminateSession()]);
    await client.close();
  }
}

export const listedLogStoreTools = (store: LogStoreConfig): Promise<Tool[]> =>
  withClient(store, async (client) =>
    (await client.listTools()).tools.filter(({ name }) => store.readOnlyTools.includes(name)),
  );
