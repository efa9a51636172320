import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { decodeText } from '../../../../config/files/encoding.ts';
import { t } from '../../../../model/messages/language.ts';
import { OutboundError } from '../../../../net/error.ts';
import { OutboundHttp } from '../../../../net/http-client.ts';
import type { HttpClientSettings } from '../../../../net/settings.ts';
import { addOsvRecord, type OsvIndex } from './osv.ts';
import { isZip, zipEntries } from './zip.ts';

export interface VulnerabilityFeedContent {
  readonly publishedAtMs: number;
  /** Set if only part of the feed could be read. */
  readonly error?: string;
  readonly osv?: OsvIndex;
  readonly exploited?: ReadonlySet<string>;
  readonly epss?: ReadonlyMap<string, number>;
}

export interface VulnerabilityFeedFile {
  readonly name: string;
  /** Used as the publication date if the feed has none. */
  readonly modifiedAtMs: number;
  read(): Promise<Buffer>;
}

const downloadBytesMax = 2 ** 30;
const downloadWithinMs = 600_000;
const textBytesMax = 500 * 2 ** 20;

export const isUrl = (source: string): boolean => /^https?:\/\//.test(source);

/** Lists the files of a feed source: a URL, a file, or a directory searched recursively. */
export async function listFeedFiles(
  source: string,
  client: HttpClientSettings,
  nowMs: number,
  signal: AbortSignal,
): Promise<VulnerabilityFeedFile[]> {
  if (isUrl(source)) {
    const response = await download(source, client, AbortSignal.any([signal, AbortSignal.timeout(downloadWithinMs)]));
    const modifiedAtMs = Date.parse(response.headers.get('last-modified') ?? '') || nowMs;
    return [
      { name: new URL(source).pathname, modifiedAtMs, read: async () => Buffer.from(await response.arrayBuffer()) },
    ];
  }
  const isFolder = (await stat(source)).isDirectory();
  const names = isFolder ? await readdir(source, { recursive: true }) : [''];
  const files: VulnerabilityFeedFile[] = [];
  for (const name of names.filter((one) => !isFolder || /\.(json|csv|zip|gz)$/.test(one)).sort()) {
    const path = join(source, name);
    files.push({
      name: name || source,
      modifiedAtMs: (await stat(path)).mtimeMs,
      read: () => readFile(path, { signal }),
    });
  }
  return files;
}

/**
 * Downloads a feed. Follows one redirect, and only within the same origin; EPSS uses one to point to the current day's
 * file.
 */
async function download(address: string, client: HttpClientSettings, signal: AbortSignal): Promise<Response> {
  const get = (url: string) => new OutboundHttp(client).fetch(url, { signal, bytesMax: downloadBytesMax });
  const response = await get(address).catch((error) => {
    const location = error instanceof OutboundError ? URL.parse(error.details.location ?? '') : null;
    if (location?.origin !== new URL(address).origin) throw error;
    return get(location.href);
  });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response;
}

function textOf(bytes: Buffer, file: string): string {
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  return decodeText(isGzip ? gunzipSync(bytes, { maxOutputLength: textBytesMax }) : bytes, { file });
}

/** Parses one record, an array of records, or an OSV API response. Unparsable input yields `[null]`. */
async function recordsIn({ name, read }: Pick<VulnerabilityFeedFile, 'name' | 'read'>): Promise<unknown[]> {
  try {
    const json = JSON.parse(textOf(await read(), name));
    return [json.vulns ?? json].flat();
  } catch {
    return [null];
  }
}

async function readOsv(files: readonly VulnerabilityFeedFile[]): Promise<VulnerabilityFeedContent> {
  const osv: OsvIndex = new Map();
  const unreadable: string[] = [];
  let [count, publishedAtMs] = [0, 0];
  for (const file of files) {
    const bytes = await file.read();
    const entries = isZip(bytes) ? zipEntries(bytes) : [{ name: file.name, read: async () => bytes }];
    for await (const { name, read } of entries) {
      for (const record of isZip(bytes) && !name.endsWith('.json') ? [] : await recordsIn({ name, read })) {
        const modifiedAtMs = addOsvRecord(osv, record);
        if (modifiedAtMs === null) unreadable.push(name);
        else publishedAtMs = Math.max(publishedAtMs, modifiedAtMs || file.modifiedAtMs);
        // Yield to the event loop, since parsing an archive takes many seconds.
        if (++count % 50 === 0) await nextTurn();
      }
    }
  }
  if (unreadable.length === count) throw new Error(t`it contains no OSV record`);
  if (unreadable.length === 0) return { osv, publishedAtMs };
  const error = t`${unreadable.length} of ${count} records are unreadable, such as ${unreadable[0]!}`;
  return { osv, publishedAtMs, error };
}

/** Reads the last file by name, which is the newest in a directory of daily files. */
async function lastOf(files: readonly VulnerabilityFeedFile[]): Promise<{ text: string; modifiedAtMs: number }> {
  const file = files.at(-1);
  if (file === undefined) throw new Error(t`the folder is empty`);
  return { text: textOf(await file.read(), file.name), modifiedAtMs: file.modifiedAtMs };
}

const kevSchema = z.object({
  dateReleased: z.string().optional(),
  vulnerabilities: z.array(z.object({ cveID: z.string() })),
});

async function readKev(files: readonly VulnerabilityFeedFile[]): Promise<VulnerabilityFeedContent> {
  const { text, modifiedAtMs } = await lastOf(files);
  const { data } = kevSchema.safeParse(JSON.parse(text));
  if (data === undefined) throw new Error(t`it is not the KEV catalog in JSON: vulnerabilities[].cveID is missing`);
  const exploited = new Set(data.vulnerabilities.map(({ cveID }) => cveID));
  return { exploited, publishedAtMs: Date.parse(data.dateReleased ?? '') || modifiedAtMs };
}

async function readEpss(files: readonly VulnerabilityFeedFile[]): Promise<VulnerabilityFeedContent> {
  const { text, modifiedAtMs } = await lastOf(files);
  const epss = new Map<string, number>();
  for (const [, cve, score] of text.matchAll(/^"?(CVE-\d+-\d+)"?,"?([\d.e-]+)/gm))
    if (Number(score) <= 1) epss.set(cve!, Number(score));
  if (epss.size === 0) throw new Error(t`it contains no line of the form cve,epss,percentile`);
  return { epss, publishedAtMs: Date.parse(/score_date:([^,\s]+)/.exec(text)?.[1] ?? '') || modifiedAtMs };
}

/** Feed parsers by kind. Each throws if the feed is unusable. */
export const vulnerabilityFeedReaders = { osv: readOsv, kev: readKev, epss: readEpss };
