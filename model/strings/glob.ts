/**
 * Whether a text matches a pattern in which `*` stands for any characters. It never backtracks, because teams write
 * patterns too, and a slow one would stall the agent for everybody.
 */
export function matchesGlob(text: string, pattern: string): boolean {
  if (!pattern.includes('*')) return text === pattern;
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop()!;
  let end = first.length;
  for (const part of middle) {
    const start = text.indexOf(part, end);
    if (start === -1) return false;
    end = start + part.length;
  }
  return text.startsWith(first) && text.slice(end).endsWith(last);
}

/** Whether the last segments of an id match a pattern: `api`, `shop/api` and `shop/*` all match `east/shop/api`. */
export function matchesIdGlob(id: string, pattern: string): boolean {
  const wanted = pattern.split('/');
  const segments = id.split('/').slice(-wanted.length);
  return id !== '' && segments.length === wanted.length && segments.every((one, i) => matchesGlob(one, wanted[i]!));
}

export function globsToRegExp(names: readonly string[]): RegExp {
  return new RegExp(`^(?:${names.map((name) => name.split('*').map(RegExp.escape).join('.*')).join('|')})$`, 's');
}
