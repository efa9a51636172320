import type { Instance, Pending, SameDefect } from '../../model/inventory.ts';
import { versionOf } from './members.ts';
import type { ReplicaSet } from './objects.ts';

/**
 * The revision to roll back to. Where an older one still serves, those after it never finished their rollout.
 * @param older newest first
 */
export function rollbackTarget(older: readonly ReplicaSet[], pods: readonly Instance[]): ReplicaSet | undefined {
  return older.find((set) => podsOf(set, pods).some(({ ready }) => ready)) ?? older[0];
}

function podsOf(set: ReplicaSet, pods: readonly Instance[]): Instance[] {
  const own = versionOf(set);
  return pods.filter(({ version, state }) => version === own && state !== 'terminating');
}

/**
 * Why going from `current` back to `previous` cannot help; undefined where the cause may lie in their difference.
 * @param uncreated why the ReplicaSet cannot create pods
 */
export function sameDefectOf(
  current: ReplicaSet,
  previous: ReplicaSet,
  pods: readonly Instance[],
  uncreated: Pending | undefined,
): SameDefect | undefined {
  const [now, before] = [current, previous].map(({ spec }) => spec.template.facts);
  const missing = [uncreated, ...podsOf(current, pods).map(({ pending }) => pending)]
    .flatMap((pending) => (pending === undefined ? [] : blamedBy(pending, now?.references ?? [])))
    .find((reference) => before?.references.includes(reference));
  if (missing !== undefined) return { reason: 'needs-the-same', detail: missing.replace('/', ' ') };
  if (now !== undefined && now.content === before?.content) return { reason: 'only-restarted' };
  const old = podsOf(previous, pods);
  if (old.some(({ ready }) => ready)) return undefined;
  if (old.some(({ state }) => state !== 'starting')) return { reason: 'fails-too' };
  // A rollback reuses its ReplicaSet, which is then older than the one that it replaced.
  const wasLeft = Date.parse(previous.metadata.creationTimestamp) > Date.parse(current.metadata.creationTimestamp);
  return wasLeft ? { reason: 'rolled-back-from' } : undefined;
}

/** The references that a message of the kubelet, the scheduler or an admission plugin blames. */
function blamedBy({ reason, detail }: Pending, references: readonly string[]): string[] {
  const said = detail ?? '';
  const [, key, keyKind, keyOwner] = /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]+\/(\S+)/.exec(said) ?? [];
  if (key !== undefined) return [`${keyKind}/${keyOwner}/${key}`];
  const item = /references non-existent \w+ key: (\S+)/.exec(said)?.[1];
  if (item !== undefined) return references.filter((one) => one.split('/')[2] === item);
  const [, kind, name] = /(secret|configmap|persistentvolumeclaim|serviceaccount) "([^"]+)"/i.exec(said) ?? [];
  if (name !== undefined) return references.filter((one) => one.toLowerCase() === `${kind}/${name}`.toLowerCase());
  if (reason === 'image') return references.filter((one) => said.includes(`"${one.replace(/^image\//, '')}"`));
  // The scheduler does not say which claim is unbound; with only one it is known.
  const claims = references.filter((one) => one.startsWith('PersistentVolumeClaim/'));
  return /unbound .*PersistentVolumeClaims/.test(said) && claims.length === 1 ? claims : [];
}
