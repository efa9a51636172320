import type { Picture } from './picture.ts';

/**
 * A server that was started anew without its data, or after a while, knows its targets again one by one: for the first two
 * minutes what it does not tell of may well be there.
 * @returns tells of each picture why it is not believed, null where it is
 */
export function watchMemory(): (seen: Picture) => string | null {
  let known: ReadonlySet<string> = new Set();
  return ({ targets, isRemembered }) => {
    const missing = [...known].filter((target) => !targets.has(target)).length;
    if (missing > 0 && !isRemembered)
      return `the server has restarted and has not scraped ${missing} of ${known.size} targets yet; wait for its next scrape`;
    known = targets;
    return null;
  };
}
