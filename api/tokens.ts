import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { chownSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { formatFieldPath } from '../config/field-path.ts';
import { type ApiScope, apiScopes } from '../config/scopes.ts';
import { createStateDir, stateFiles } from '../config/state-files.ts';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import type { ReadAccess } from '../views/query/read-access.ts';

export type { ApiScope };

/** The other scopes that each scope implies. */
const included: Readonly<Record<ApiScope, readonly ApiScope[]>> = {
  read: [],
  logs: ['read'],
  propose: ['read'],
  answer: ['read', 'logs', 'propose'],
  admin: ['read', 'logs', 'propose', 'answer', 'ingest'],
  inspect: ['read', 'logs'],
  ingest: [],
};

/** 22 base64 characters hold at least 128 bits, which is too much to guess. */
const secretSchema = z.string().min(22);

const tokenSchema = z.strictObject({
  id: z.string().regex(/^[a-z0-9][a-z0-9._-]*$/i),
  scopes: z.array(z.enum(apiScopes)).min(1),
  secret: secretSchema,
});

const tokenFileSchema = z.strictObject({ version: z.literal(1), tokens: z.array(tokenSchema).min(1) });

export type ApiToken = z.output<typeof tokenSchema>;

/** The id of the token created on first start; its user id is `token:local`. */
const firstTokenId = 'local';
/**
 * Scopes of the token created on first start. `admin` already implies `logs` and `propose`. Listing those two would
 * make older releases reject the token file.
 */
const firstScopes: ApiScope[] = ['read', 'answer', 'admin', 'ingest'];
const mcpTokenId = 'mcp';

const newSecret = () => randomBytes(32).toString('base64url');

export function apiTokenFilePath(stateDir: string): string {
  return stateFiles(stateDir).tokens;
}

export type TokenReadResult =
  { readonly ok: true; readonly tokens: readonly ApiToken[] } | { readonly ok: false; readonly problem: Problem };

/** The token file is unusable, so no caller can authenticate with a token. */
export class TokenFileError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(`${problem.where}: ${problem.message}`);
    this.problem = problem;
  }
}

export function readApiTokenFile(stateDir: string): TokenReadResult {
  const where = apiTokenFilePath(stateDir);
  return readSecretFile(where, (text) => {
    const parsed = tokenFileSchema.safeParse(JSON.parse(text), { jitless: true });
    if (parsed.success) return { ok: true, tokens: parsed.data.tokens };
    const { path, message } = parsed.error.issues[0]!;
    return refusal('TOKENS_INVALID', where, `${formatFieldPath(path)}: ${message}`);
  });
}

/** Reads the MCP token. Its file holds only the secret, so editing the file cannot give the token more scopes. */
function readMcpToken(stateDir: string): TokenReadResult {
  const where = stateFiles(stateDir).mcpToken;
  return readSecretFile(where, (text) => {
    const secret = secretSchema.regex(/^[!-~]+$/).safeParse(text.trim()).data;
    if (secret !== undefined) return { ok: true, tokens: [{ id: mcpTokenId, scopes: ['logs', 'propose'], secret }] };
    return refusal('TOKENS_INVALID', where, t`it must contain exactly one secret of at least 22 characters`);
  });
}

/** Refuses a file that other users can read, as SSH does for keys. Errors never quote the file's content. */
function readSecretFile(where: string, parse: (text: string) => TokenReadResult): TokenReadResult {
  try {
    const stats = statSync(where, { throwIfNoEntry: false });
    if (stats === undefined) return refusal('TOKENS_MISSING', where, t`does not exist`, t`the first start writes it`);
    if (stats.isFile() && (stats.mode & 0o077) !== 0) {
      return refusal(
        'TOKENS_UNSAFE',
        where,
        t`other users can read it`,
        t`chmod 600 ${shellQuote(where)}, or delete that file to get new tokens`,
      );
    }
    return parse(readFileSync(where, 'utf8'));
  } catch (error) {
    if (error instanceof SyntaxError) return refusal('TOKENS_INVALID', where, t`it is not JSON`);
    return refusal('TOKENS_INVALID', where, t`it cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
}

function refusal(
  code: 'TOKENS_MISSING' | 'TOKENS_UNSAFE' | 'TOKENS_INVALID',
  where: string,
  message: string,
  hint = t`fix the file, or remove it: the next start writes a new one`,
): TokenReadResult {
  return { ok: false, problem: { code, message, where, hint } };
}

/**
 * Reads the token file and adds the token of `homeostat mcp`, which is stored separately. If the token file has a token
 * with the id `mcp`, that token is used instead.
 */
export function readAllTokens(stateDir: string): TokenReadResult {
  const listed = readApiTokenFile(stateDir);
  if (!listed.ok || listed.tokens.some(({ id }) => id === mcpTokenId)) return listed;
  const own = readMcpToken(stateDir);
  return own.ok ? { ok: true, tokens: [...listed.tokens, ...own.tokens] } : listed;
}

/**
 * Returns a function that gives the current tokens, so that revocation is immediate. The token files are reread only if
 * their inode, size or ctime changed. An ordinary call costs two `stat` calls (about 10 µs each).
 */
export function watchApiTokens(stateDir: string): () => TokenReadResult {
  const { tokens, mcpToken } = stateFiles(stateDir);
  let seen: string | null = null;
  let known = readAllTokens(stateDir);
  return () => {
    const fingerprint = [tokens, mcpToken]
      .map((file) => statSync(file, { bigint: true, throwIfNoEntry: false }))
      .map((stats) => `${stats?.ino} ${stats?.size} ${stats?.ctimeNs}`)
      .join();
    if (fingerprint !== seen) known = readAllTokens(stateDir);
    seen = fingerprint;
    return known;
  };
}

/** Reads the token file. If it is missing, creates it with a single token that has every scope. */
export function ensureApiTokenFile(stateDir: string): TokenReadResult {
  const known = readApiTokenFile(stateDir);
  if (known.ok || known.problem.code !== 'TOKENS_MISSING') return known;
  const token: ApiToken = { id: firstTokenId, scopes: firstScopes, secret: newSecret() };
  createStateDir(stateDir);
  const text = `${JSON.stringify({ version: 1, tokens: [token] }, null, 2)}\n`;
  try {
    // `wx` fails if another process created the file first, and never follows a planted symlink.
    writeFileSync(apiTokenFilePath(stateDir), text, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      // Remove the partly written file, for example after a full disk. Otherwise every later start would reject it.
      rmSync(apiTokenFilePath(stateDir), { force: true });
      throw error;
    }
  }
  return readApiTokenFile(stateDir);
}

/**
 * Returns the token of `homeostat mcp`, creating it on first use. It has its own file because the main token file is
 * unsafe to rewrite: it may come from a mounted secret, be open in an editor, or be read by an older release.
 */
export function ensureMcpToken(stateDir: string): TokenReadResult {
  const listed = readApiTokenFile(stateDir);
  if (!listed.ok) return listed;
  const named = listed.tokens.find(({ id }) => id === mcpTokenId);
  if (named !== undefined) return { ok: true, tokens: [named] };
  const known = readMcpToken(stateDir);
  if (known.ok || known.problem.code !== 'TOKENS_MISSING') return known;
  const file = stateFiles(stateDir).mcpToken;
  const fresh = `${file}.${randomBytes(8).toString('hex')}`;
  try {
    writeFileSync(fresh, `${newSecret()}\n`, { mode: 0o600, flag: 'wx', flush: true });
    // Give the new file the same owner as the token file. Under sudo it would belong to root, and the daemon could not
    // read it.
    const { uid, gid } = statSync(apiTokenFilePath(stateDir));
    if (statSync(fresh).uid !== uid) chownSync(fresh, uid, gid);
    // Publish the file with an atomic hard link. If several MCP servers start at once, only the first one's secret is
    // kept.
    linkSync(fresh, file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(fresh, { force: true });
  }
  return readMcpToken(stateDir);
}

/** The token for the CLI and the terminal UI: the first one that is not meant for an AI agent. */
export function findTokenForHumanUser(tokens: readonly ApiToken[]): ApiToken | undefined {
  return tokens.find((token) => hasApprovalScope(token) || !(hasScope(token, 'logs') || hasScope(token, 'propose')));
}

/** The token with this secret, or null. Compares all tokens in constant time. */
export function findToken(tokens: readonly ApiToken[], secret: string): ApiToken | null {
  const given = digest(secret);
  return tokens.filter((token) => timingSafeEqual(digest(token.secret), given))[0] ?? null;
}

/** Hashing gives both sides the equal length that `timingSafeEqual` requires. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

interface Scoped {
  readonly scopes: readonly ApiScope[];
}

export function hasScope({ scopes: own }: Scoped, needed: ApiScope): boolean {
  return own.some((scope) => scope === needed || included[scope].includes(needed));
}

/**
 * Whether the token's scopes allow approving plans. The policy may restrict approvals further; it is not checked here
 * because it can change at any time.
 */
export function hasApprovalScope(holder: Scoped): boolean {
  return hasScope(holder, 'answer');
}

/** Quoted text needs the scope `logs`. Without `inspect`, only an admin may inspect, and only if the model may. */
export function readAccessOfScopes(id: string, scopes: readonly ApiScope[]): ReadAccess {
  const has = (scope: ApiScope) => hasScope({ scopes: [...scopes] }, scope);
  return { id, mayRead: () => has('logs'), ...((has('inspect') || !has('admin')) && { mayInspect: has('inspect') }) };
}
