/**
 * The only command whose summary has this word. For an unknown command it is a better guess than the spelling, which can
 * lead to the opposite command, as from `unmute` to `mute`.
 */
export function describedBy<Command extends { readonly summary: string }>(
  word: string,
  commands: readonly Command[],
): Command | undefined {
  const found = commands.filter(({ summary }) => summary.toLowerCase().match(/\w+/g)?.includes(word));
  return found.length === 1 ? found[0] : undefined;
}

/** The flag without which a command does not do what `word` says: the one in the same clause of its summary. */
export const flagDescribedBy = (word: string, { summary }: { readonly summary: string }): string | undefined =>
  summary
    .split(';')
    .find((clause) => clause.toLowerCase().match(/\w+/g)?.includes(word))
    ?.match(/--\w+/)?.[0];
