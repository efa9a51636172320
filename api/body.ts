import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import type { z } from 'zod';
import { formatFieldPath } from '../config/field-path.ts';
import { phrase, t } from '../model/messages/language.ts';
import { HttpProblem } from './problems.ts';

/** Validates data against a schema and throws one problem document with all validation errors. */
export function validateBody<Schema extends z.ZodType>(schema: Schema, data: unknown): z.output<Schema> {
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => ({
    code: 'FIELD_NOT_VALID',
    message: issue.message,
    where: formatFieldPath(issue.path),
    hint: null,
  }));
  const first = problems[0]!;
  throw new HttpProblem(422, 'NOT_VALID', `${first.where}: ${first.message}`, {
    hint: phrase('see /openapi.json'),
    problems,
  });
}

/** Reads and parses a JSON body. Aborts as soon as it exceeds `bytesMax`. */
export async function readJsonBody(request: Request, bytesMax: number): Promise<unknown> {
  const text = await readText(request, bytesMax);
  try {
    return JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new HttpProblem(400, 'NOT_JSON', () => t`the body is not JSON: ${error.message}`, {
      hint: phrase('send a JSON object'),
    });
  }
}

async function readText(request: Request, bytesMax: number): Promise<string> {
  return (await readRaw(request, bytesMax)).toString('utf8');
}

const unzip = promisify(gunzip);

/** Reads the body and decompresses gzip. `bytesMax` applies both before and after decompression. */
export async function readRequestBytes(request: Request, bytesMax: number): Promise<Uint8Array> {
  const encoding = (request.headers.get('content-encoding') ?? 'identity').trim().toLowerCase();
  if (encoding !== 'gzip' && encoding !== 'identity') {
    throw new HttpProblem(415, 'NOT_GZIP', () => t`the body is compressed with ${encoding}`, {
      hint: phrase('use gzip or no compression'),
    });
  }
  const bytes = await readRaw(request, bytesMax);
  if (encoding === 'identity') return bytes;
  try {
    return await unzip(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(bytesMax);
    throw new HttpProblem(400, 'NOT_GZIP', phrase('the body cannot be decompressed'), {
      hint: phrase('use gzip or no compression'),
    });
  }
}

function tooLarge(bytesMax: number): HttpProblem {
  return new HttpProblem(413, 'TOO_LARGE', () => t`the limit is ${bytesMax} bytes`, {
    hint: phrase('send smaller batches'),
  });
}

/** Reads the raw body. Aborts as soon as it exceeds `bytesMax`. */
async function readRaw(request: Request, bytesMax: number): Promise<Buffer> {
  if (Number(request.headers.get('content-length') ?? 0) > bytesMax) throw tooLarge(bytesMax);
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of request.body ?? []) {
    bytes += chunk.byteLength;
    if (bytes > bytesMax) throw tooLarge(bytesMax);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
