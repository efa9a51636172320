import { editDistance } from '../../../../config/closest-match.ts';

const lettersOf = (name: string): string => name.toLowerCase().replace(/[-_.]/g, '');
const wordsOf = (name: string): string[] => name.toLowerCase().split(/[-_.]/);

/** Siblings such as `data-0` and `data-1`, or `zone-a` and `zone-b`, are near in spelling but different things. */
function isMisspelling(written: string, name: string): boolean {
  if (lettersOf(written) === lettersOf(name)) return true;
  if (written.replace(/\D/g, '') !== name.replace(/\D/g, '')) return false;
  const differing = new Set(wordsOf(written)).symmetricDifference(new Set(wordsOf(name)));
  const isSwap = [...written].sort().join() === [...name].sort().join();
  return (
    editDistance(lettersOf(written), lettersOf(name)) === 1 &&
    [...differing].some(({ length }) => length > (isSwap ? 2 : 3))
  );
}

/** The only name that is at most one typing error away from what was written, if there is one. */
export function correctSpellingOf(written: string, names: readonly string[]): string | undefined {
  const near = [...new Set(names)].filter((name) => isMisspelling(written, name));
  return near.length === 1 ? near[0] : undefined;
}
