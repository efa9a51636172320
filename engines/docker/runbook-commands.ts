import {
  type CommandArguments,
  type CommandTranslation,
  findUnknownFlag,
  noEquivalentActionTranslation,
  nonLiteralFlagTranslation,
  parseCommandArguments,
  parseFlagList,
  parseLiteralCount,
  parseLiteralResourceName,
  readOnlyTranslation,
  translationToActions,
  unsupportedFlagTranslation,
  unsupportedTranslation,
} from '../../model/actions/runbook-command.ts';
import type { ActionName } from '../../model/actions.ts';
import { t } from '../../model/messages/language.ts';
import { translateExecOrKill } from './runbook-exec.ts';

const splitOnSpaces = (text: string) => text.split(' ');
const timeFlags = splitOnSpaces('-t --time --timeout');
const globalFlags = splitOnSpaces('-f --file -p --project-name --project-directory --env-file --profile');
const withValue = [
  ...globalFlags,
  ...timeFlags,
  ...splitOnSpaces('--context -H --host -m --memory --memory-swap --cpus --scale'),
];
const readOnlyCommands =
  /^((image|network|volume|system|service|node|stack) )?(ps|ls|logs|inspect|stats|top|events|info|version|images|df|port|diff|config)\b(?! (rm|create))/;
const lifecycle: ReadonlyMap<string, ActionName> = new Map([
  ['restart', 'instance.restart'],
  ['start', 'instance.start'],
  ['stop', 'instance.stop'],
]);

/** Translates a `docker` or `docker compose` command in a runbook to actions. */
export function translateDockerCommand([program = '', ...rest]: readonly string[]): CommandTranslation | null {
  if (!/^(docker|podman)(-compose)?$/.test(program)) return null;
  const translation = translateArguments(rest);
  const { valuesOf } = parseFlagList(rest, withValue, program.endsWith('-compose') ? 1 : 2);
  const project = parseLiteralResourceName(valuesOf('-p', '--project-name').at(-1));
  if (project === null) return translation;
  const idPrefix = `${project}-`;
  if (translation?.kind === 'actions')
    return { ...translation, actions: translation.actions.map((action) => ({ ...action, idPrefix })) };
  if (translation?.kind === 'declarable')
    return { ...translation, commands: translation.commands.map((command) => ({ ...command, idPrefix })) };
  return translation;
}

function translateArguments(rest: readonly string[]): CommandTranslation | null {
  const declarable = translateExecOrKill(rest, withValue, globalFlags);
  if (declarable !== null) return declarable;
  const args = parseCommandArguments(rest, withValue);
  const positional = /^(compose|container)$/.test(args.positional[0] ?? '')
    ? args.positional.slice(1)
    : args.positional;
  const [subcommand = '', ...names] = positional;
  if (readOnlyCommands.test(positional.join(' ')) || args.flags.has('--dry-run') || args.flags.has('--help'))
    return readOnlyTranslation;
  // The effect of these is unknown.
  if (['run', 'cp'].includes(subcommand)) return null;
  const only = (known: readonly string[], translate: () => CommandTranslation) => {
    const flag = findUnknownFlag(args, [...globalFlags, ...known]);
    return flag === undefined ? translate() : unsupportedFlagTranslation(flag);
  };
  const action = lifecycle.get(subcommand);
  if (action !== undefined) return only([...timeFlags, '--no-deps'], () => onContainers(action, names, args));
  if (subcommand === 'scale') return only(['--no-deps'], () => scale(names));
  if (subcommand === 'update')
    return only(splitOnSpaces('-m --memory --memory-swap --cpus'), () => update(names, args));
  if (subcommand === 'network' && names[0] === 'connect')
    return only([], () => onContainers('instance.reconnect-network', names.slice(2), args));
  if (subcommand !== 'up' || !args.flags.has('--scale')) return noEquivalentActionTranslation();
  // Read `--scale` from the raw arguments, because it may be given several times.
  const counts = [...rest.join(' ').matchAll(/--scale[= ](\S+)/g)].map(([, pair]) => pair!);
  return only(splitOnSpaces('--scale -d --detach --no-recreate --no-deps --wait'), () => scale(counts));
}

function onContainers(action: ActionName, names: readonly string[], { flags }: CommandArguments): CommandTranslation {
  if (names.some((name) => /^\$\(.* ps -a?qa?\)$/.test(name)))
    return unsupportedTranslation(t`the command acts on several targets at once`);
  const seconds = parseLiteralCount(timeFlags.map((flag) => flags.get(flag)).find((value) => value !== undefined));
  const params = seconds === null ? {} : { graceMs: seconds * 1_000 };
  return translationToActions(
    names.map((name) => ({
      action,
      name: /^[0-9a-f]{12,}$/.test(name) ? null : parseLiteralResourceName(name),
      params,
    })),
  );
}

function scale(pairs: readonly string[]): CommandTranslation {
  const counts = pairs
    .map((pair) => pair.split('='))
    .map(([name, to]) => [parseLiteralResourceName(name), parseLiteralCount(to)] as const);
  if (counts.some(([, to]) => to === null)) return nonLiteralFlagTranslation('--scale');
  return translationToActions(counts.map(([name, to]) => ({ action: 'workload.scale', name, params: { to } })));
}

function update(names: readonly string[], { flags }: CommandArguments): CommandTranslation {
  const [memory, cpus] = [flags.get('-m') ?? flags.get('--memory'), flags.get('--cpus')];
  const size = /^(\d+(?:\.\d+)?)([kmg]?)b?$/.exec(memory?.toLowerCase() ?? '');
  if (size === null && (memory !== undefined || cpus === undefined)) return nonLiteralFlagTranslation('--memory');
  if (cpus !== undefined && !/^\d+(\.\d+)?$/.test(cpus)) return nonLiteralFlagTranslation('--cpus');
  const memoryBytes = size && Math.round(Number(size[1]) * 1024 ** ['', 'k', 'm', 'g'].indexOf(size[2]!));
  const params = { cpuCores: cpus === undefined ? null : Number(cpus), memoryBytes };
  const note = t`changes every container of the workload`;
  return translationToActions(
    names.map((word) => {
      const workload = parseLiteralResourceName(word);
      return { action: 'workload.set-resources', name: null, ...(workload && { workload }), params, note };
    }),
  );
}
