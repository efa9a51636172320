import type { Inventory } from '../model/inventory.ts';
import { investigationToolNames } from '../model/investigation/investigation-tools.ts';
import { translated } from '../model/messages/language.ts';
import type { CandidateAction } from '../model/plans/proposal.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { Overview } from '../views/overview.ts';
import { candidateToStep, proposedStepText } from '../views/proposal-steps.ts';
import {
  type CliOptionEntry,
  commandGroupDescriptions,
  globalCliOptions,
  langOption,
  supportedShells,
} from './commands/entry.ts';
import { cliCommands } from './commands/index.ts';
import type { CliIo } from './io.ts';

type Completion = readonly [word: string, means?: string];
type DaemonReader = <View>(path: string) => Promise<View>;

/**
 * Shell completion: returns one `word<tab>description` line for each completion of the last argument. If there are
 * none, the shell offers file names.
 */
export async function shellCompletions(
  args: readonly string[],
  ioWith: (config?: string) => Promise<CliIo>,
): Promise<string> {
  // Bash splits `--lang=ko` into three words; other shells pass one.
  const [, flag = '', prefix = ''] = /^(--[\w-]+=)?=?(.*)$/s.exec(args.at(-1) ?? '')!;
  const before = [...args.slice(0, -1), flag].flatMap((word) => word.split(/(?<=^(?:--[\w-]+)?)=/)).filter(Boolean);
  const read: DaemonReader = async (path) => {
    const [{ loadConfig }, { getFromDaemon }] = await Promise.all([
      import('./config-file.ts'),
      import('./daemon-client.ts'),
    ]);
    const io = await ioWith(before.find((_, i) => before[i - 1] === '--config'));
    return (await getFromDaemon(loadConfig(io), path, 4_000))?.body as never;
  };
  // Ignore errors, such as a missing configuration or daemon, because tab completion cannot display them.
  const candidates = await completionsAfter(before, prefix, read).catch(() => []);
  return (
    candidates
      // Offer only names with shell-safe characters: they come from the cluster, and bash inserts them unquoted.
      .filter(([word]) => word.startsWith(prefix) && /^[\w./:+-]+$/.test(word))
      .map(([word, description = '']) => `${flag}${word}\t${escapeForDisplay(description, 120)}\n`)
      .join('')
  );
}

async function completionsAfter(before: readonly string[], prefix: string, read: DaemonReader): Promise<Completion[]> {
  if (before[0] === '--lang' && before.length > 1) return completionsAfter(before.slice(2), prefix, read);
  const entry = cliCommands.find(({ name }) => name === before[0] || name === before.slice(0, 2).join(' '));
  const options = entry === undefined ? [langOption] : [...entry.options, ...globalCliOptions];
  const takingValue = (word = '') =>
    options.find(([flags]) => flags.includes('<') && flags.split(/,? /).includes(word));
  const [flags, , values] = takingValue(before.at(-1)) ?? [];
  if (flags?.includes('<step')) return stepsOf(before, prefix, read);
  if (flags !== undefined) return values?.map((value) => [value]) ?? valuesOf(flags.split(' ').at(-1)!, read);
  if (prefix.startsWith('-')) return [...options.map(flagCompletion), ['--help']];
  const commands = commandsAfter(before).filter(([word]) => word.startsWith(prefix));
  if (entry === undefined || commands.length > 0) return commands;
  const words = entry.name.split(' ');
  const given = before.filter((word, i) => !word.startsWith('-') && !takingValue(before[i - 1])).length - words.length;
  // What `<id>` and `[target]` mean depends on the command's first word: `incident show <id>` takes an incident.
  return valuesOf(entry.args.split(' ')[given]?.replace(/<id>|\[id]|\[target]/, `<${words[0]}>`) ?? '', read);
}

const flagCompletion = ([flags, description]: CliOptionEntry): Completion => [
  /--\S+/.exec(flags)![0],
  translated(description),
];

function commandsAfter(before: readonly string[]): Completion[] {
  return [
    ...cliCommands.map(({ name, summary }) => [name, summary] as const),
    ...Object.entries(commandGroupDescriptions),
  ]
    .filter(([name]) => name.split(' ').slice(0, -1).join() === before.join())
    .map(([name, description]) => [name.split(' ').at(-1)!, translated(description)]);
}

/**
 * Completes `--step` with the actions that can be proposed for the incident. Offers short ids such as `A3`, or the full
 * `ACTION:TARGET` form once the user starts typing an action name.
 */
async function stepsOf(before: readonly string[], prefix: string, read: DaemonReader): Promise<Completion[]> {
  const { parseIncidentIdArgument } = await import('./ids.ts');
  const id = parseIncidentIdArgument(before.find((word) => /^(inc-)?\d+$/i.test(word)) ?? '');
  const { moves } = await read<{ moves: CandidateAction[] }>(`/v1/incidents/${id}/moves`);
  const allowed = moves.filter(({ effect }) => effect !== 'deny');
  if (/^(A\d*)?$/.test(prefix)) return allowed.map((move) => [move.id, proposedStepText(candidateToStep(move))]);
  return allowed.map((move) => [proposedStepText(candidateToStep(move)), move.id]);
}

/**
 * Returns the completions for an argument or option value.
 * @param placeholder as written in the help, such as `<entity>`
 */
async function valuesOf(placeholder: string, read: DaemonReader): Promise<Completion[]> {
  switch (placeholder.slice(1, -1)) {
    case 'shell':
      return supportedShells.map((shell) => [shell]);
    case 'tool':
      return investigationToolNames.map((tool) => [tool]);
    case 'action':
      return Object.keys((await import('../model/actions.ts')).actionCatalogue).map((action) => [action]);
    case 'incident':
      return (await read<Overview>('/v1/status')).openIncidents.map(({ id, title }) => [id, title]);
    case 'resume': {
      const { holds, openIncidents } = await read<Overview>('/v1/status');
      return [
        ...holds.map(({ entity, why }) => [entity, why] as const),
        ...openIncidents.map(({ id, title }) => [id, title] as const),
      ];
    }
    case 'approve':
    case 'reject':
    case 'why':
    case 'decision':
      return (await read<Overview>('/v1/status')).needsYou.flatMap(({ id, does, question }) =>
        question ? [[id, does.join(', ')] as const] : [],
      );
    case 'workload':
      return (await read<Inventory>('/v1/inventory')).workloads.map(({ id }) => [id]);
    case 'entity':
    case 'target': {
      const { instances, nodes, workloads } = await read<Inventory>('/v1/inventory');
      return [...instances, ...nodes, ...workloads].map(({ id }) => [id]);
    }
    default:
      return [];
  }
}
