import { readFileSync, rmSync } from 'node:fs';
import { z } from 'zod';
import { writePrivateFile } from '../config/private-file.ts';

const savedSessions = z.array(
  z.object({
    /** The hashes of the cookie, of the CSRF token, and of the API token that signed in. */
    idDigest: z.string(),
    proofDigest: z.string(),
    tokenDigest: z.string(),
    personId: z.string(),
    untilMs: z.number(),
  }),
);

export type SavedSession = z.output<typeof savedSessions>[number];

/** A missing or damaged file has no sessions, and its users sign in again. */
export function readSessionFile(path: string): SavedSession[] {
  try {
    return savedSessions.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return [];
  }
}

/** A full disk must not keep an operator from signing in, so the sessions then last only as long as the process. */
export function writeSessionFile(path: string, sessions: readonly SavedSession[]): void {
  try {
    // If the write fails, no older file may bring back a session that has ended.
    rmSync(path, { force: true });
    if (sessions.length > 0) writePrivateFile(path, JSON.stringify(sessions));
  } catch (error) {
    console.error(`the web UI's sessions will not outlast a restart: ${(error as Error).message}`);
  }
}
