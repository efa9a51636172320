import type { ConsumerGroupProgress } from './group-progress.ts';

/** Endings that a program makes up. Short numbers, versions and dates are not among them: people name groups so. */
const generatedEndings = [
  // A UUID.
  /[\da-f]{8}([-_][\da-f]{4}){3}[-_][\da-f]{12}$/i,
  // A pod of a Deployment, in the alphabet of Kubernetes' generated names.
  /(?<=-)[bcdf4-9]{8,10}-[bcdfghj-np-tv-xz24-9]{5}$/,
  // A hash or a container's id.
  /(?<=^|[-_.:])(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{8,}$/i,
  // A ULID.
  /(?<=^|[-_.:])0[\dA-HJKMNP-TV-Z]{25}$/,
  // Unix time, in seconds or a finer unit.
  /(?<!\d)1\d{9}(\d{3}){0,3}$/,
];

/** What precedes the generated ending of a group id; undefined if it has none. */
export function prefixOfGeneratedId(id: string): string | undefined {
  const index = generatedEndings.map((ending) => id.search(ending)).find((at) => at >= 0);
  return index === undefined ? undefined : id.slice(0, index);
}

function replaces(next: ConsumerGroupProgress, old: ConsumerGroupProgress): boolean {
  // Of two groups that the agent found at its start, the age is unknown.
  if (next.membership.members.length === 0 || next.firstSeenMs < old.firstSeenMs) return false;
  const topics = new Set([...next.topics, ...next.membership.subscribed]);
  return old.topics.length > 0 && old.topics.every((topic) => topics.has(topic));
}

/** An application that makes up a group id for each instance leaves the old group behind at every deployment. */
export function replacedGroupIds(groups: ReadonlyMap<string, ConsumerGroupProgress>): string[] {
  return [...groups].flatMap(([id, old]) => {
    // A standalone client has no members while it runs.
    if (!old.isInUse || old.membership.state !== 'Empty' || old.isStandalone) return [];
    const prefix = prefixOfGeneratedId(id);
    if (prefix === undefined) return [];
    const isReplaced = groups
      .entries()
      .some(
        ([other, next]) => other.startsWith(prefix) && prefixOfGeneratedId(other) === prefix && replaces(next, old),
      );
    return isReplaced ? id : [];
  });
}
