import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { fieldName } from '../config/document.ts';
import { stateFiles } from '../config/state-files.ts';
import type { Problem } from '../model/problem.ts';
import { shellQuote } from '../model/shell-quote.ts';
import { t } from '../model/words/language.ts';

/** Each scope includes those before it. `ingest` stands aside: it may only push telemetry. */
export const scopes = ['read', 'answer', 'admin', 'ingest'] as const;
export type Scope = (typeof scopes)[number];

const tokenSchema = z.strictObject({
  id: z.string().regex(/^[a-z0-9][a-z0-9._-]*$/i),
  scopes: z.array(z.enum(scopes)).min(1),
  /** At least 128 bits as text; long enough that guessing is hopeless. */
  secret: z.string().min(22),
});

const tokenFileSchema = z.strictObject({ version: z.literal(1), tokens: z.array(tokenSchema).min(1) });

export type Token = z.output<typeof tokenSchema>;

/** The id of the token that the first start writes; its holder is the person `token:local`. */
const firstTokenId = 'local';

export function tokenFile(stateDir: string): string {
  return stateFiles(stateDir).tokens;
}

export type ReadTokens =
  | { readonly ok: true; readonly tokens: readonly Token[] }
  | { readonly ok: false; readonly problem: Problem };

/** Nobody can name themselves: the token file is not to be used. */
export class TokenFileError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(`${problem.where}: ${problem.message}`);
    this.problem = problem;
  }
}

/** Reads the token file. One that others may read is refused, as an SSH key would be. No mistake quotes what is in it. */
export function readTokens(stateDir: string): ReadTokens {
  const where = tokenFile(stateDir);
  const stats = statSync(where, { throwIfNoEntry: false });
  if (stats === undefined) return refusal('TOKENS_MISSING', where, t`does not exist`, t`the first start writes it`);
  if (stats.isFile() && (stats.mode & 0o077) !== 0) {
    return refusal(
      'TOKENS_UNSAFE',
      where,
      t`others may read it`,
      t`chmod 600 ${shellQuote(where)}, or remove it to get new tokens`,
    );
  }
  try {
    const parsed = tokenFileSchema.safeParse(JSON.parse(readFileSync(where, 'utf8')));
    if (parsed.success) return { ok: true, tokens: parsed.data.tokens };
    const { path, message } = parsed.error.issues[0]!;
    return refusal('TOKENS_INVALID', where, `${fieldName(path)}: ${message}`);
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
): ReadTokens {
  return { ok: false, problem: { code, message, where, hint } };
}

/**
 * The token file as it stands at every call: a token that was taken out no longer counts. It is read again only where
 * its inode, size or time of change differ, so that a call costs one look at them, about ten microseconds.
 */
export function followTokens(stateDir: string): () => ReadTokens {
  let seen: string | null = null;
  let known: ReadTokens = readTokens(stateDir);
  return () => {
    const stats = statSync(tokenFile(stateDir), { bigint: true, throwIfNoEntry: false });
    const stands = `${stats?.ino} ${stats?.size} ${stats?.ctimeNs}`;
    if (stands !== seen) known = readTokens(stateDir);
    seen = stands;
    return known;
  };
}

/** Reads the token file, and writes one with a single token of every scope where there is none. */
export function ensureTokens(stateDir: string): ReadTokens {
  const known = readTokens(stateDir);
  if (known.ok || known.problem.code !== 'TOKENS_MISSING') return known;
  const token: Token = { id: firstTokenId, scopes: [...scopes], secret: randomBytes(32).toString('base64url') };
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  const text = `${JSON.stringify({ version: 1, tokens: [token] }, null, 2)}\n`;
  try {
    // `wx` fails where another process was faster, and never follows a planted link.
    writeFileSync(tokenFile(stateDir), text, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      // Half a file, on a full disk, would be refused at every later start.
      rmSync(tokenFile(stateDir), { force: true });
      throw error;
    }
  }
  return readTokens(stateDir);
}

/** The token with this secret, or null. Every token is compared, in a time that tells nothing about the secret. */
export function findToken(tokens: readonly Token[], secret: string): Token | null {
  const given = digest(secret);
  return tokens.filter((token) => timingSafeEqual(digest(token.secret), given))[0] ?? null;
}

/** Equal lengths for the comparison, whatever was sent. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

export function allows({ scopes: own }: { readonly scopes: readonly Scope[] }, needed: Scope): boolean {
  const rank = { read: 0, answer: 1, admin: 2 } as const;
  return own.some((scope) => {
    if (scope === 'ingest' || needed === 'ingest') return scope === needed || scope === 'admin';
    return rank[scope] >= rank[needed];
  });
}
