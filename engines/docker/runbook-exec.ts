import { constants } from 'node:os';
import {
  type CommandTranslation,
  noEquivalentActionTranslation,
  nonLiteralFlagTranslation,
  parseFlagList,
  parseLiteralResourceName,
  unsupportedFlagTranslation,
  unsupportedTranslation,
  workloadInPlaceholder,
} from '../../model/actions/runbook-command.ts';
import { t } from '../../model/messages/language.ts';

const execFlagsWithValue = ['-u', '--user', '-w', '--workdir', '-e', '--env'];
const terminalFlags = ['-i', '--interactive', '-t', '--tty', '-T', '--no-TTY', '--no-tty'];
const signalFlags = ['-s', '--signal'];

/**
 * Translates `exec` and `kill` of Docker or Compose; null for another subcommand.
 * @param harmless the flags that may precede the subcommand
 */
export function translateExecOrKill(
  args: readonly string[],
  withValue: readonly string[],
  harmless: readonly string[],
): CommandTranslation | null {
  const { names, operands } = parseFlagList(args, withValue, 1);
  const [subcommand = '', ...rest] = operands;
  let translation: CommandTranslation | null = null;
  if (subcommand === 'compose' || subcommand === 'container')
    translation = translateExecOrKill(rest, withValue, harmless);
  else if (subcommand === 'exec') translation = exec(rest);
  else if (subcommand === 'kill') translation = kill(rest);
  const flag = names.find((name) => !harmless.includes(name));
  return translation === null || flag === undefined ? translation : unsupportedFlagTranslation(flag);
}

function exec(args: readonly string[]): CommandTranslation {
  const { names, operands, valuesOf } = parseFlagList(args, execFlagsWithValue, 1);
  const flag = names.find((name) => !execFlagsWithValue.includes(name) && !terminalFlags.includes(name));
  if (flag !== undefined) return unsupportedFlagTranslation(flag);
  const [container = '', ...command] = operands;
  const variables = valuesOf('-e', '--env');
  if (variables.some((pair) => !/^\w+=/.test(pair))) return nonLiteralFlagTranslation('--env');
  const call = {
    exec: [...(variables.length > 0 ? ['env', ...variables] : []), ...command.slice(command[0] === '--' ? 1 : 0)],
    user: valuesOf('-u', '--user').at(-1),
    workdir: valuesOf('-w', '--workdir').at(-1),
  };
  return { kind: 'declarable', commands: [{ target: targetOf(container), call }] };
}

function kill(args: readonly string[]): CommandTranslation {
  const { names, operands, valuesOf } = parseFlagList(args, signalFlags);
  const flag = names.find((name) => !signalFlags.includes(name));
  if (flag !== undefined) return unsupportedFlagTranslation(flag);
  const written =
    valuesOf(...signalFlags)
      .at(-1)
      ?.toUpperCase() ?? 'KILL';
  const [signal] =
    Object.entries(constants.signals).find(([name, number]) => [name, name.slice(3), `${number}`].includes(written)) ??
    [];
  if (signal === undefined) return nonLiteralFlagTranslation('--signal');
  if (signal === 'SIGKILL') return noEquivalentActionTranslation();
  if (operands.length === 0 || operands.some((word) => word.startsWith('$(') && targetOf(word) === null))
    return unsupportedTranslation(t`the command acts on several targets at once`);
  return { kind: 'declarable', commands: operands.map((word) => ({ target: targetOf(word), call: { signal } })) };
}

function targetOf(word: string): string | null {
  if (word.startsWith('$('))
    return parseLiteralResourceName(/(?:name=\^?|service=|compose ps -q )([\w.-]+)/.exec(word)?.[1]);
  return /^[0-9a-f]{12,}$/.test(word) ? null : (parseLiteralResourceName(word) ?? workloadInPlaceholder(word));
}
