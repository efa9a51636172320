import { minuteMs } from '../../../model/time.ts';
import { exposureOf } from '../../shared/change-sets.ts';
import type { KubeObjectEdit } from '../edits.ts';
import type { GitHost, RepositoryFile } from '../git-hosts.ts';
import { diffKubeFields } from '../history/diff.ts';
import { valueAtPath } from '../paths.ts';
import type { Reconciler } from './reconcilers.ts';

/* Takes an application's files back to before the commits that made a change. It renders no template. */

type GoingBack = Pick<KubeObjectEdit, 'object' | 'fields'> & { readonly goesBackBeforeMs: number };

export interface RevertedCommits {
  /** With their earlier text. */
  readonly files: readonly RepositoryFile[];
  readonly good: string;
  readonly bad: string;
}

const commitsSearchedMax = 10;
const filesMax = 20;
/** A sync is recorded when it has ended, by another clock. */
const syncSlackMs = minuteMs;

/** @throws Error with the reason why no such revert can be proposed */
export async function revertedCommitsOf(
  gitHost: GitHost,
  edit: GoingBack,
  reconciler: Reconciler,
): Promise<RevertedCommits> {
  const words = differingWordsOf(edit);
  for (const [good, bad] of await rangesToTry(gitHost, edit, reconciler)) {
    const changed = await changedFilesOf(gitHost, good, bad, reconciler);
    const guilty = changed.filter(({ before, after }) => explains(before, after, words));
    if (guilty.length === 0) continue;
    const files = await Promise.all(
      changed.map(async ({ path, before, after }) => {
        const now = await gitHost.read(path);
        if (now.text !== after) throw new Error(`${path} has been changed again since ${bad}`);
        const refusal = whyNotReverted(before, after);
        if (refusal !== null) throw new Error(`reverting ${path} ${refusal}`);
        return { ...now, text: before };
      }),
    );
    return { files, good, bad };
  }
  throw new Error(`no recent commit in ${reconciler.paths.join(', ') || 'its repository'} made this change`);
}

/** The sync that made the change, if the reconciler has recorded it. Then each recent commit by itself, newest first. */
async function rangesToTry(gitHost: GitHost, { goesBackBeforeMs }: GoingBack, { synced, paths }: Reconciler) {
  const pairsOf = (newestFirst: readonly string[]) =>
    newestFirst.flatMap((bad, index) => newestFirst.slice(index + 1, index + 2).map((good) => [good, bad] as const));
  const distanceOf = (commit: string) =>
    Math.abs((synced.findLast((sync) => sync.commit === commit)?.atMs ?? 0) - goesBackBeforeMs);
  const ofSyncs = pairsOf(synced.map(({ commit }) => commit).reverse())
    .filter(([good, bad]) => good !== bad && distanceOf(bad) <= 10 * syncSlackMs)
    .sort(([, a], [, b]) => distanceOf(a) - distanceOf(b));
  const logs = await Promise.all(paths.map((path) => gitHost.commitsOf(path, commitsSearchedMax + 1)));
  return [...ofSyncs, ...logs.flatMap(pairsOf)];
}

/** Files that were added stay, as an undo deletes nothing. What lists them is reverted. */
async function changedFilesOf(gitHost: GitHost, good: string, bad: string, { paths, marker }: Reconciler) {
  const [was, is] = await Promise.all([gitHost.blobs(good), gitHost.blobs(bad)]);
  const isOwn = (file: string) => paths.some((path) => path === '' || file === path || file.startsWith(`${path}/`));
  const differing = [...was].flatMap(([path, id]) => (isOwn(path) && is.get(path) !== id ? path : []));
  const removed = differing.find((path) => !is.has(path) && path.includes(marker ?? ''));
  if (removed !== undefined) throw new Error(`${bad} removed ${removed}; revert that commit yourself`);
  if (differing.length > filesMax)
    throw new Error(`${bad} changed more than ${filesMax} of its files; revert it yourself`);
  const read = differing
    .filter((path) => is.has(path))
    .map(async (path) => {
      const [before, after] = await Promise.all([gitHost.read(path, good), gitHost.read(path, bad)]);
      return { path, before: before.text, after: after.text };
    });
  const isNamed = (text: string) => marker === undefined || wordsOf(text.replaceAll('.yaml', '')).includes(marker);
  return (await Promise.all(read)).filter(({ path, after }) => isNamed(path) || isNamed(after));
}

const wordsOf = (text: string): string[] => text.match(/[\w.-]+/g) ?? [];

/** The words that only the present values have, and those that only the earlier values have. */
function differingWordsOf({ object, fields }: GoingBack) {
  const differences = fields.flatMap(({ at, to }) => diffKubeFields(to, valueAtPath(object, at)));
  const [good = [], bad = []] = (['before', 'after'] as const).map((side) =>
    differences.flatMap((difference) => wordsOf(JSON.stringify(difference[side])?.replaceAll('\\n', ' ') ?? '')),
  );
  return { good: good.filter((word) => !bad.includes(word)), bad: bad.filter((word) => !good.includes(word)) };
}

const linesOnlyIn = (text: string, other: string): string => {
  const known = new Set(other.split('\n'));
  return text
    .split('\n')
    .filter((line) => !known.has(line))
    .join('\n');
};

/** Whether a file's change brought in a value of the fault, or else took out one that the cluster had before. */
function explains(before: string, after: string, { good, bad }: ReturnType<typeof differingWordsOf>): boolean {
  const [removed, added] = [wordsOf(linesOnlyIn(before, after)), wordsOf(linesOnlyIn(after, before))];
  const onlyIn = (own: readonly string[], other: readonly string[]) => (word: string) =>
    own.includes(word) && !other.includes(word);
  return bad.some(onlyIn(added, removed)) || good.some(onlyIn(removed, added));
}

const neverReverted =
  /"?kind"?:\s*"?(\w*Secret|\w*Role(Binding)?|\w+WebhookConfiguration|PersistentVolume(Claim)?|Namespace|NetworkPolicy|ResourceQuota|LimitRange)\b/;

/** What binds a direct undo binds a pull request too. */
function whyNotReverted(before: string, after: string): string | null {
  const documentsOf = (text: string) => text.split(/^---.*$/m);
  const [was, is] = [documentsOf(before), documentsOf(after)];
  const touched = [...was.filter((text) => !is.includes(text)), ...is.filter((text) => !was.includes(text))];
  const kind = touched.map((text) => neverReverted.exec(text)?.[1]).find(Boolean);
  if (kind !== undefined) return `would change a ${kind}`;
  const [removed, added] = [linesOnlyIn(before, after), linesOnlyIn(after, before)];
  const isPrivilege = /securityContext|privileged|runAs|host(Network|PID|Path)|serviceAccount/.test(removed + added);
  const { credentials, protections } = exposureOf([
    { path: 'file', name: '', before: `${removed}\n`, after: `${added}\n`, isPrivilege },
  ]);
  if (credentials.length > 0) return 'would restore a credential';
  return protections.length > 0 ? 'may remove a protection' : null;
}
