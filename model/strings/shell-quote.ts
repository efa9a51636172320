/** Quotes one argument, or a whole command, for a POSIX shell. */
export function shellQuote(args: string | readonly string[]): string {
  if (typeof args !== 'string') return args.map(shellQuote).join(' ');
  // Quote an argument that starts with `=`, because zsh would expand it.
  return /^[\w@%+:,./-][\w@%+:,./=-]*$/.test(args) ? args : `'${args.replaceAll("'", "'\\''")}'`;
}
