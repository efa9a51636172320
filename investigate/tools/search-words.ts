/**
 * The words of a search, any of which may match. Models also write patterns (`(refused|timeout)`, `pool.*closed`) and
 * quotes; taken literally, these would find nothing and suggest that all is well.
 */
export function searchWords(search: string): string[] {
  const words = search
    .replace(/\(\?(?:i\)|:)|\\[bsdw][*+]?|\.[*+]\??| (?:OR|AND) /g, ' ')
    .replace(/\\(?=\W)/g, '')
    .toLowerCase()
    .split(/[\s|*]+/)
    .map((word) => word.replace(/^["'`(^]+|["'`),$]+$/g, ''));
  return words.filter(Boolean);
}

/** Shortens redacted text to its start and the first match beyond it, or else its end, where errors often stand. */
export function excerptOf(text: string, words: readonly string[], charsMax: number): string {
  if (text.length <= charsMax) return text;
  const half = Math.floor(charsMax / 2);
  const lower = text.toLowerCase();
  const matches = words.map((word) => lower.indexOf(word, half - word.length + 1)).filter((at) => at >= 0);
  const from = Math.min(text.length - half, ...matches.map((at) => at - Math.floor(half / 3)));
  if (from <= half) return `${text.slice(0, charsMax)}…`;
  return `${text.slice(0, half)}…${text.slice(from, from + half)}${from + half < text.length ? '…' : ''}`;
}
