import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { ApiToken } from '../api/tokens.ts';
import { version } from '../api/version.ts';
import { environmentOverrides } from '../config/overrides.ts';
import { stateFiles } from '../config/state-files.ts';
import { configCandidates, isFile } from './config-location.ts';
import type { CliHost, CliIo } from './io.ts';

/*
 * Most of a command's start goes to loading the schemas that validate the configuration. If the running daemon has
 * validated this very file, `status` skips that and prints the daemon's text. The launcher runs this on Node.js 20 too.
 */

const timeoutMs = 10_000;

function fingerprintOf(file: string, text: string, env: CliIo['env']): string {
  return createHash('sha256')
    .update(JSON.stringify([version, file, text, environmentOverrides(env)]))
    .digest('hex');
}

/** Records that this text of the configuration is valid, has no warnings, and names this state directory. */
export function markConfigChecked(file: string, text: string, env: CliIo['env'], stateDir: string): void {
  try {
    writeFileSync(stateFiles(stateDir).checkedConfig, fingerprintOf(file, text, env), { mode: 0o600 });
  } catch {
    // Without the mark, `status` is only slower.
  }
}

/** The output of `homeostat status`. Null for anything unusual, which the full command then handles or reports. */
export function quickStatus(argv: readonly string[], host: CliHost): Promise<string | null> {
  return fetchStatus(argv, host).catch(() => null);
}

async function fetchStatus(argv: readonly string[], host: CliHost): Promise<string | null> {
  const { env } = host;
  const options = {
    config: { type: 'string' },
    lang: { type: 'string' },
    output: { type: 'string', short: 'o' },
  } as const;
  const { values, positionals } = parseArgs({ args: [...argv], options, allowPositionals: true });
  const { config = null, lang, output = 'text' } = values;
  if (positionals.join() !== 'status' || !['text', 'json'].includes(output) || ![undefined, 'en', 'ko'].includes(lang))
    return null;
  const file = configCandidates({ configFile: config, env, workDir: host.cwd() }).find(isFile)!;
  const text = readFileSync(file, 'utf8');
  // A wrong guess finds no matching fingerprint.
  const guess = env.HOMEOSTAT_STATE_DIR || /^[^#\n]*\bstateDir"?: *["']?([^\s"',}]+)/m.exec(text)?.[1] || 'state';
  const files = stateFiles(resolve(dirname(file), guess));
  if (readFileSync(files.checkedConfig, 'utf8') !== fingerprintOf(file, text, env)) return null;
  const { tokens } = JSON.parse(readFileSync(files.tokens, 'utf8')) as { tokens: ApiToken[] };
  const { secret } = tokens.find(({ scopes }) => scopes.includes('answer') || scopes.includes('admin'))!;
  const width = Number(env.COLUMNS) || host.stdout.columns || 0;
  return get(`${readFileSync(files.address, 'utf8').trim()}/v1/status.txt?format=${output}&width=${width}`, {
    authorization: `Bearer ${secret}`,
    'accept-language': lang || env.HOMEOSTAT_LANG || env.LC_ALL || env.LC_MESSAGES || env.LANG || 'en',
  });
}

/** `fetch`, and an `import` of `node:http`, each load an HTTP client that takes longer than all the rest. */
function get(url: string, headers: Record<string, string>): Promise<string | null> {
  const client: typeof import('node:http') = createRequire(import.meta.url)(
    url.startsWith('https:') ? 'node:https' : 'node:http',
  );
  return new Promise((done, fail) => {
    client
      .get(url, { headers, agent: false, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
        const isOurs = response.statusCode === 200 && response.headers['homeostat-version'] === version;
        response.toArray().then((chunks) => done(isOurs ? Buffer.concat(chunks).toString() : null), fail);
      })
      .on('error', fail);
  });
}
