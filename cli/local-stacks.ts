import type { LocalStack } from '../agent/integration.ts';
import { t } from '../model/messages/language.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import { escapeForDisplay } from '../model/text.ts';
import { type CliIo, type CliOptions, usageError } from './io.ts';

/** The sources that `init` takes as options and `scan` as arguments. */
export const scanArgumentsOf = (sources: CliOptions): string[] =>
  ['compose', 'prometheus'].flatMap((flag) => (sources[flag] ? `${flag}=${sources[flag]}` : []));

export function scanLineOf({ sources }: LocalStack): string {
  const flags = sources.kubeconfig ? ['--kubeconfig', sources.kubeconfig] : [];
  return shellQuote(['homeostat', 'scan', ...scanArgumentsOf(sources), ...flags]);
}

export const canBeNamed = ({ sources }: LocalStack): boolean => Object.keys(sources).length > 0;

export function initLineOf({ sources }: LocalStack): string {
  const flags = Object.entries(sources).flatMap(([flag, value]) => [`--${flag}`, value]);
  return shellQuote(['homeostat', 'init', ...flags, '--policy', 'ask']);
}

/** Looks for stacks, and lists them on stderr, each with the command that selects it. */
export async function findLocalStacks(
  io: CliIo,
  commandOf: (stack: LocalStack) => string,
  isUsable: (stack: LocalStack) => boolean = () => true,
): Promise<LocalStack[]> {
  const searches = await Promise.all(
    io.integrations.flatMap((integration) => integration.findLocal?.(io.env, io.workDir) ?? []),
  );
  const stacks = searches
    .flatMap((search) => ('stacks' in search ? search.stacks : []))
    .filter(isUsable)
    .sort((a, b) => Number(b.isOfWorkDir ?? false) - Number(a.isOfWorkDir ?? false));
  const lines = [
    ...searches.flatMap((search) => ('whyNone' in search ? search.whyNone : [])),
    ...(stacks.length > 0 ? [t`Found on this machine:`] : []),
    ...stacks.flatMap((stack, index) => [`  ${index + 1}. ${stack.title}`, `     ${commandOf(stack)}`]),
  ];
  io.log(`${lines.map((line) => escapeForDisplay(line, 1_000)).join('\n')}\n`);
  return stacks;
}

/**
 * Asks for one of the listed stacks; null if there is none, or the user wants none.
 * @throws CliError if there are several, the current folder does not decide, and there is no terminal to ask on
 */
export async function chooseStack({ ask }: CliIo, stacks: readonly LocalStack[]): Promise<LocalStack | null> {
  if (stacks.length > 1 && ask === null && stacks.filter(({ isOfWorkDir }) => isOfWorkDir).length !== 1)
    throw usageError('command line', t`${stacks.length} stacks were found`, t`run one of the commands listed above`);
  if (stacks.length === 0 || ask === null) return stacks[0] ?? null;
  for (;;) {
    const number = Number((await ask(`${t`Which stack? (Enter for 1, 0 for none):`} `)) || 1);
    const chosen = stacks[number - 1];
    if (chosen || number === 0) return chosen ?? null;
  }
}
