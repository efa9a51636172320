/** One argument, or a whole command, as a POSIX shell reads it back unchanged. */
export function shellQuote(words: string | readonly string[]): string {
  if (typeof words !== 'string') return words.map(shellQuote).join(' ');
  // zsh expands a leading `=`.
  return /^[\w@%+:,./-][\w@%+:,./=-]*$/.test(words) ? words : `'${words.replaceAll("'", "'\\''")}'`;
}
