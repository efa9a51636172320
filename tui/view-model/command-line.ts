import { translated } from '../../model/messages/language.ts';
import { entityDisplayName, escapeForDisplay } from '../../model/text.ts';
import { isMuted } from '../../views/commands/hold-back.ts';
import { commandsOf } from '../../views/commands/table.ts';
import { namespacesOf } from '../../views/entities/namespaces.ts';
import { entityListKinds } from '../../views/entities/types.ts';
import { outstandingView } from '../../views/outstanding.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import {
  availableKeyBindings,
  defaultKeymap,
  isMutatingKeyAction,
  type KeyAction,
  keyActionCommandName,
} from './keymap.ts';
import type { FilteredSortedPanel } from './panel-lines.ts';
import { columnFieldName } from './row-filter.ts';
import { applyEditKey } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

/** The result of one key press at the `:` prompt. */
export interface CommandLineResult {
  readonly ui: UiState;
  /** The command's action, once Enter was pressed on a valid command. */
  readonly action: KeyAction | 'ask' | 'shared' | null;
  /** The text after the command name; the whole line for the `shared` command table. */
  readonly argument: string;
}

const historyMax = 50;

/** Every key's action is also a `:` command, such as `:override`, `:pause` or `:map`. */
const actions = new Map<string, KeyAction | 'ask'>([
  ['ask', 'ask'],
  ...defaultKeymap
    .filter(({ action }) => action !== 'command')
    .toSorted((a, b) => Number(a.group === 'move') - Number(b.group === 'move'))
    .map(({ action }) => [keyActionCommandName(action), action] as const),
]);

/** Commands that lose when an abbreviation is ambiguous. For example, `:m` means `:map` rather than `:mute`. */
const lowPriorityCommands = new Set(['mute', 'propose', 'value', 'draft', 'decision', 'policy']);

const lowestPriorityCommands = new Set([
  ...entityListKinds,
  'incidents',
  'entity',
  'evidence',
  'checks',
  'fold',
  'pause-entity',
  'adopt',
]);
const priorityOf = (name: string) => (lowestPriorityCommands.has(name) ? 0 : lowPriorityCommands.has(name) ? 1 : 2);

/** The names of k9s and kubectl, and those of the shared table's reads, for the screens that show the same. */
const aliases = new Map(
  Object.entries({
    instances: 'pods pod po containers',
    workloads: 'deployments deployment deploy dp statefulsets sts daemonsets ds wk',
    nodes: 'no',
    queues: 'topics',
    namespaces: 'ns',
    entity: 'describe',
    overview: 'status approvals outstanding',
    map: 'impact',
    incident: 'why',
    propose: 'moves',
    quit: 'q! exit',
  }).flatMap(([name, others]) => others.split(' ').map((other) => [other, name] as const)),
);

/** A command may be abbreviated to any unambiguous prefix: `:q`, `:inc 3`. */
function parseCommand(text: string) {
  const [word = '', ...rest] = text.trimStart().split(' ');
  const begun = [...actions.keys()]
    // `:hold` is no way to stop the demo's clock.
    .filter((name) => name.startsWith(word) && (name !== 'hold-time' || word.includes('-') || word === ''))
    .sort((a, b) => priorityOf(b) - priorityOf(a));
  const meant = begun.filter((name) => priorityOf(name) === priorityOf(begun[0]!));
  const action = actions.get(aliases.get(word) ?? word) ?? (meant.length === 1 ? actions.get(meant[0]!)! : null);
  return { word, begun, action, given: rest.length === 0 ? null : rest.join(' ').trim() };
}

/** @param offered the completions of the typed text */
export function reduceCommandPromptKey(ui: UiState, key: string, offered: readonly string[]): CommandLineResult {
  const text = ui.typed ?? '';
  const write = (typed: string | null, more: Partial<UiState> = {}): CommandLineResult => ({
    ui: { ...ui, typed, stem: null, notice: null, ...more },
    action: null,
    argument: '',
  });
  if (key === 'esc' || (key === 'backspace' && text === '')) return write(null);
  if (key === 'tab' || key === 'shift-tab') {
    const round = key === 'tab' ? offered : offered.toReversed();
    return write(round[(round.indexOf(text) + 1) % round.length] ?? text, { stem: ui.stem ?? text });
  }
  if (key === 'up') return write(ui.commands[ui.commands.indexOf(text) + 1] ?? text);
  if (key === 'down') return write(ui.commands[ui.commands.indexOf(text) - 1] ?? '');
  if (key !== 'enter') return write(applyEditKey(text, key));

  const { word, begun, action, given } = parseCommand(text);
  if (word === '') return write(null);
  if (action === 'ask' && !given) return write('ask ');
  if (action === null && begun.length > 0) return write(text);
  const commands = [...new Set([text, ...ui.commands])].slice(0, historyMax);
  if (action === null || (given && action !== 'ask' && isMutatingKeyAction(action)))
    return { ...write(null, { commands }), action: 'shared', argument: text.trim() };
  return { ...write(null, { commands }), action, argument: given ?? '' };
}

/** The complete commands that the typed text can be completed to. */
export function commandCompletions(
  ui: UiState,
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): string[] {
  const { word, begun, action, given } = parseCommand(ui.stem ?? ui.typed ?? '');
  if (given === null) {
    const usable = availableKeyBindings(view.keymap, view.isReadOnly, snapshot.day !== null).map((entry) =>
      keyActionCommandName(entry.action),
    );
    const others = ['pods', 'ns', ...(view.isReadOnly ? [] : commandsOf('tui').map(({ name }) => name))];
    const own = begun.filter((name) => name === 'ask' || usable.includes(name));
    return [...new Set([...own, ...others.filter((name) => name.startsWith(word))])];
  }
  const sign = action === 'sort' && given.startsWith('-') ? '-' : '';
  const at = (name: string) => name.toLowerCase().indexOf(given.slice(sign.length).toLowerCase());
  return [...new Set(choicesOf(action ?? word, panels, snapshot))]
    .filter((name) => at(name) >= 0)
    .sort((a, b) => Math.sign(at(a)) - Math.sign(at(b)))
    .map((name) => `${word} ${sign}${name}`);
}

function choicesOf(
  action: string,
  panels: readonly FilteredSortedPanel[],
  { knowledge, inventory, nowMs, status }: UiSnapshot,
): string[] {
  const idsOf = (...lists: (readonly { readonly id: string }[] | undefined)[]) =>
    lists.flatMap((list = []) => list.map(({ id }) => escapeForDisplay(id)));
  if (action === 'run') return (status?.declaredActions ?? []).map(({ name }) => name);
  if (action === 'restart') return idsOf(inventory?.workloads, inventory?.instances);
  if (action === 'scale' || action === 'rollback') return idsOf(inventory?.workloads);
  if (action === 'drain') return idsOf(inventory?.nodes);
  if (action === 'go-namespaces') return ['all', ...namespacesOf(inventory)];
  if (action === 'adopt' || action === 'give-back') return outstandingView(knowledge, nowMs).map(({ id }) => id);
  if (action === 'resume')
    return [
      ...[...knowledge.holds].flatMap(([key, { untilMs }]) => (untilMs > nowMs ? escapeForDisplay(key) : [])),
      ...[...knowledge.incidents.keys()].filter((id) => isMuted(knowledge, id, nowMs)),
    ];
  const first = commandsOf('tui').find(({ name }) => name === action)?.args[0];
  if (action === 'go-incident' || first === 'incident' || first === 'plan')
    return [...knowledge.incidents.keys()].reverse();
  if (action === 'sort')
    return (
      panels.find(({ isFocused }) => isFocused)?.panel.columns.map(({ title }) => columnFieldName(translated(title))) ??
      []
    );
  if (!['go-logs', 'go-map', 'go-entity', 'pause'].includes(action) || inventory === null) return [];
  return [
    ...inventory.instances.map(({ id }) => entityDisplayName({ kind: 'instance', id })),
    ...inventory.workloads.map(({ id }) => entityDisplayName({ kind: 'workload', id })),
    ...inventory.nodes.map(({ id }) => entityDisplayName({ kind: 'node', id })),
    ...inventory.queues.map(({ id }) => entityDisplayName({ kind: 'queue', id })),
  ];
}
