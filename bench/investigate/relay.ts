/*
 * An OpenAI-compatible endpoint on loopback whose replies come from files, so that a person or a model without an API
 * can stand behind the planner. Request N is FOLDER/N.request.json until N.reply.json appears or the caller gives up.
 */
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';

export const relayRequestSchema = z.looseObject({
  messages: z.array(z.looseObject({ role: z.string(), content: z.unknown().optional() })),
});

type RelayRequest = z.output<typeof relayRequestSchema>;

export function writeJsonAtomically(file: string, value: unknown): void {
  writeFileSync(`${file}.new`, JSON.stringify(value));
  renameSync(`${file}.new`, file);
}

/** The relay has no tokenizer, and counts three bytes as a token, as is usual for JSON with ids. */
export const countTokens = (value: unknown) => Math.ceil(Buffer.byteLength(JSON.stringify(value)) / 3);

const contentTypeOf = ({ stream }: RelayRequest): string => (stream ? 'text/event-stream' : 'application/json');

/** The body of the response that carries a message. */
export function completionOf(id: string, request: RelayRequest, reply: Record<string, unknown> | null) {
  const [input, output] = [countTokens(request), reply === null ? 0 : countTokens(reply)];
  const usage = { prompt_tokens: input, completion_tokens: output, total_tokens: input + output };
  const finish_reason = reply?.tool_calls ? 'tool_calls' : 'stop';
  const choices = [{ index: 0, [request.stream ? 'delta' : 'message']: reply, finish_reason }];
  const completion = JSON.stringify({ id, model: request.model, choices, usage });
  const text = request.stream ? `data: ${completion}\n\ndata: [DONE]\n\n` : completion;
  return { usage, text, type: contentTypeOf(request) };
}

async function relay(folder: string, id: string, body: unknown, response: ServerResponse): Promise<void> {
  const request = relayRequestSchema.parse(body);
  const [requestFile, replyFile] = [join(folder, `${id}.request.json`), join(folder, `${id}.reply.json`)];
  const beganAtMs = Date.now();
  writeJsonAtomically(requestFile, request);
  response.setHeader('content-type', contentTypeOf(request));
  while (!existsSync(replyFile) && !response.closed) {
    // Blank lines keep the caller from closing an idle connection.
    response.write('\n');
    await sleep(500);
  }
  const reply = response.closed ? null : JSON.parse(readFileSync(replyFile, 'utf8'));
  for (const file of [requestFile, replyFile]) rmSync(file, { force: true });
  const { usage, text } = completionOf(id, request, reply);
  const exchange = { id, beganAtMs, waitedMs: Date.now() - beganAtMs, usage, request, reply };
  appendFileSync(join(folder, 'exchanges.jsonl'), `${JSON.stringify(exchange)}\n`);
  response.end(text);
}

/** Several relays may share a folder. Each appends its exchanges to FOLDER/exchanges.jsonl. */
export async function startRelay(folder: string) {
  mkdirSync(folder, { recursive: true });
  let count = 0;
  const server = createServer((request, response) => {
    if (request.url !== '/v1/chat/completions') return void response.writeHead(404).end();
    json(request)
      .then((body) => relay(folder, `${request.socket.localPort}-${++count}`, body, response))
      .catch(({ message }: Error) => {
        response.statusCode = 400;
        response.end(JSON.stringify({ error: { message } }));
      });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
