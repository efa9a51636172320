import { hash } from 'node:crypto';
import type { ChangeVerb } from '../../../model/changes/recorded-change.ts';
import { minuteMs } from '../../../model/time.ts';
import type { MountedPlaceRead } from '../mounted-configs.ts';

/** The digest of a file that does not exist. */
const absent = '';

/**
 * Compares the files of a place with the last ones.
 * @param known digests by path on the host. A folder's path, ending with a slash, holds the paths that it had.
 */
export function compareFiles(known: Readonly<Record<string, string>>, { files, folder, nowMs }: MountedPlaceRead) {
  const listed = folder === null ? undefined : known[`${folder}/`]?.split('\n');
  const removed = (listed ?? [])
    .filter((source) => source !== '' && files.every((file) => file.source !== source))
    .map((source) => ({ source, digest: absent, contentDigest: absent, writtenAtMs: nowMs }));
  const edits = [...files, ...removed].flatMap((file) => {
    const before = known[file.source] ?? (listed ? absent : file.digest);
    const verb: ChangeVerb = before === absent ? 'created' : file.digest === absent ? 'deleted' : 'updated';
    return before === file.digest ? [] : { ...file, before, verb };
  });
  const digests: Readonly<Record<string, string>> = {
    ...known,
    ...Object.fromEntries([...files, ...removed].map(({ source, digest }) => [source, digest])),
    ...(folder !== null && { [`${folder}/`]: files.map(({ source }) => source).join('\n') }),
  };
  return { digests, edits };
}

const ownForMs = 10 * minuteMs;
/** No person edits one file this often. */
const rewritten = { times: 10, withinMs: 15 * minuteMs };

/** Tells the edits of people from those of the agent, and from a program that keeps rewriting a file of its own. */
export class FileWriters {
  /** When the agent wrote each content, by its digest. */
  readonly #own = new Map<string, number>();
  readonly #edits = new Map<string, readonly { readonly digest: string; readonly atMs: number }[]>();

  noteOwn(content: Buffer | string, nowMs: number): void {
    for (const [digest, atMs] of this.#own) if (nowMs - atMs > ownForMs) this.#own.delete(digest);
    this.#own.set(hash('sha256', content), nowMs);
  }

  /** Each of the agent's writes explains one edit, so that a person's later edit to the same content is not its own. */
  takeOwn(contentDigest: string, nowMs: number): boolean {
    const atMs = this.#own.get(contentDigest);
    this.#own.delete(contentDigest);
    return atMs !== undefined && nowMs - atMs <= ownForMs;
  }

  /** Notes an edit, which several containers may report. Returns whether the file changes all the time. */
  isRewritten(source: string, digest: string, nowMs: number): boolean {
    const recent = (this.#edits.get(source) ?? []).filter(({ atMs }) => nowMs - atMs < rewritten.withinMs);
    const edits = recent.at(-1)?.digest === digest ? recent : [...recent, { digest, atMs: nowMs }];
    this.#edits.set(source, edits.slice(-rewritten.times));
    return edits.length >= rewritten.times;
  }
}
