import { phrase } from '../../model/messages/language.ts';
import { entityListKinds } from '../../views/entities/types.ts';
import { numberedScreens, type ScreenName } from './ui-state.ts';

export type KeyAction =
  | 'up'
  | 'down'
  | 'first'
  | 'last'
  | 'half-up'
  | 'half-down'
  | 'open'
  | 'back'
  | 'history-back'
  | 'history-forward'
  | 'next-panel'
  | 'previous-panel'
  | `go-${ScreenName}`
  | 'filter'
  | 'sort'
  | 'flip'
  | 'clear'
  | 'freeze'
  | 'copy'
  | 'copy-text'
  | 'approve'
  | 'reject'
  | 'reoffer'
  | 'own'
  | 'override'
  | 'feedback'
  | 'mute'
  | 'propose'
  | 'value'
  | 'draft'
  | 'decision'
  | 'evidence'
  | 'checks'
  | 'fold'
  | 'pause-entity'
  | 'adopt'
  | 'command'
  | 'pause'
  | 'faster'
  | 'slower'
  | 'hold-time'
  | 'quit';

export interface KeyBinding {
  readonly action: KeyAction;
  readonly keys: readonly string[];
  readonly group: 'move' | 'look' | 'act' | 'find' | 'demo';
  readonly means: string;
  /** The screens whose bottom row shows a hint for this key; none if absent. */
  readonly hintOn?: readonly ScreenName[];
  /**
   * Label for this key in the bottom row. It ends in a space so that it is translated separately: `open ` is a verb,
   * while `open` is a state.
   */
  readonly hint?: string;
}

const lists: readonly ScreenName[] = [
  'overview',
  'forecast',
  'map',
  'audit',
  'logs',
  'fleet',
  'incidents',
  ...entityListKinds,
];

const listKeys: Partial<Record<ScreenName, string[]>> = { workloads: ['w'], instances: ['i'], incidents: ['I'] };

export type Keymap = readonly KeyBinding[];

export const screenNames: Readonly<Record<ScreenName, string>> = {
  overview: phrase('overview'),
  incident: phrase('incident'),
  forecast: phrase('forecast'),
  map: phrase('map'),
  audit: phrase('audit'),
  help: phrase('help'),
  logs: phrase('logs'),
  fleet: phrase('fleet'),
  policy: phrase('policy'),
  ask: 'ask',
  brief: phrase('brief'),
  moves: phrase('moves'),
  plan: phrase('plan'),
  entity: phrase('entity'),
  incidents: phrase('incidents'),
  workloads: phrase('workloads'),
  instances: phrase('instances'),
  nodes: phrase('nodes'),
  queues: phrase('queues'),
  jobs: phrase('jobs'),
  namespaces: phrase('namespaces'),
};

/**
 * Every key of the terminal UI. The help screen and the key hints are generated from it, so they cannot go out of date.
 */
export const defaultKeymap: Keymap = [
  {
    action: 'down',
    keys: ['j', 'down'],
    group: 'move',
    means: phrase('a row down'),
    hintOn: [...lists, 'moves'],
    hint: phrase('move '),
  },
  { action: 'up', keys: ['k', 'up'], group: 'move', means: phrase('a row up') },
  { action: 'first', keys: ['g', 'home'], group: 'move', means: phrase('first row') },
  { action: 'last', keys: ['G', 'end'], group: 'move', means: phrase('last row') },
  { action: 'half-down', keys: ['ctrl-d', 'pagedown'], group: 'move', means: phrase('half a page down') },
  { action: 'half-up', keys: ['ctrl-u', 'pageup'], group: 'move', means: phrase('half a page up') },
  {
    action: 'open',
    keys: ['enter'],
    group: 'move',
    means: phrase('open the row'),
    hintOn: [...lists, 'entity', 'moves'],
    hint: phrase('open '),
  },
  {
    action: 'back',
    keys: ['esc'],
    group: 'move',
    means: phrase('back'),
    hintOn: (Object.keys(screenNames) as ScreenName[]).filter((screen) => screen !== 'overview'),
    hint: phrase('back '),
  },
  { action: 'history-back', keys: ['['], group: 'move', means: phrase('history back') },
  { action: 'history-forward', keys: [']'], group: 'move', means: phrase('history forward') },
  {
    action: 'next-panel',
    keys: ['tab'],
    group: 'move',
    means: phrase('next panel or page'),
    hintOn: ['overview', 'incident', 'entity', 'fleet'],
    hint: phrase('panel '),
  },
  { action: 'previous-panel', keys: ['shift-tab'], group: 'move', means: phrase('previous panel') },
  ...numberedScreens.slice(0, 5).map(
    (screen, index): KeyBinding => ({
      action: `go-${screen}`,
      keys: [String(index + 1)],
      group: 'look',
      means: screenNames[screen],
    }),
  ),
  {
    action: 'go-help',
    keys: ['?', '6'],
    group: 'look',
    means: screenNames.help,
    hintOn: [...lists, 'incident', 'policy', 'plan', 'entity'],
    hint: phrase('help '),
  },
  {
    action: 'go-logs',
    keys: ['l', '7'],
    group: 'look',
    means: phrase('logs of this row'),
    hintOn: ['incident', 'map', 'entity', ...entityListKinds],
    hint: phrase('logs '),
  },
  ...([...entityListKinds, 'incidents'] as const).map(
    (screen): KeyBinding => ({
      action: `go-${screen}`,
      keys: listKeys[screen] ?? [],
      group: 'look',
      means: screenNames[screen],
    }),
  ),
  { action: 'go-brief', keys: ['b'], group: 'look', means: phrase('brief of the incident') },
  { action: 'go-entity', keys: ['d'], group: 'look', means: phrase('describe the entity') },
  {
    action: 'evidence',
    keys: ['e'],
    group: 'look',
    means: phrase('evidence for the plan'),
    hintOn: ['plan'],
    hint: phrase('evidence '),
  },
  {
    action: 'checks',
    keys: ['c'],
    group: 'look',
    means: phrase('checks that passed'),
    hintOn: ['plan'],
    hint: phrase('checks '),
  },
  { action: 'fold', keys: ['z'], group: 'find', means: phrase('show or fold healthy rows') },
  { action: 'decision', keys: ['n'], group: 'look', means: phrase('next open plan') },
  { action: 'go-fleet', keys: ['8'], group: 'look', means: screenNames.fleet },
  { action: 'go-policy', keys: ['9'], group: 'look', means: screenNames.policy },
  { action: 'copy', keys: ['y'], group: 'look', means: phrase('copy its id'), hintOn: ['logs'], hint: phrase('copy ') },
  { action: 'copy-text', keys: ['Y'], group: 'look', means: phrase('copy all as text') },
  { action: 'freeze', keys: ['f'], group: 'look', means: phrase('freeze or unfreeze the screen') },
  {
    action: 'filter',
    keys: ['/'],
    group: 'find',
    means: phrase('filter: text, regex, !text, field:text, field:<3, -f fuzzy, -l label=value'),
    hintOn: lists,
    hint: phrase('filter '),
  },
  {
    action: 'command',
    keys: [':'],
    group: 'find',
    means: phrase('command, Tab completes: :pods, :ns, :ask, :mute'),
    hintOn: lists,
    hint: phrase('go to '),
  },
  {
    action: 'sort',
    keys: ['s'],
    group: 'find',
    means: phrase('sort by the next column'),
    hintOn: lists,
    hint: phrase('sort '),
  },
  { action: 'flip', keys: ['S'], group: 'find', means: phrase('flip the order') },
  { action: 'clear', keys: ['0'], group: 'find', means: phrase('clear filter and order') },
  {
    action: 'approve',
    keys: ['a'],
    group: 'act',
    means: phrase('approve (asks first)'),
    hintOn: ['overview', 'incident', 'plan'],
    hint: phrase('approve '),
  },
  {
    action: 'reject',
    keys: ['x'],
    group: 'act',
    means: phrase('reject (asks first)'),
    hintOn: ['overview', 'incident', 'plan'],
    hint: phrase('reject '),
  },
  {
    action: 'reoffer',
    keys: ['r'],
    group: 'act',
    means: phrase('offer plan again'),
    hintOn: ['overview', 'incident', 'plan'],
    hint: phrase('offer again '),
  },
  {
    action: 'own',
    keys: ['o'],
    group: 'act',
    means: phrase('take ownership of the incident'),
    hintOn: ['incident'],
    hint: phrase('own '),
  },
  {
    action: 'propose',
    keys: ['p'],
    group: 'act',
    means: phrase('propose a plan'),
    hintOn: ['overview', 'incident', 'plan', 'entity', 'moves'],
    hint: phrase('propose '),
  },
  {
    action: 'value',
    keys: ['v'],
    group: 'act',
    means: phrase('next value of a move'),
    hintOn: ['moves'],
    hint: phrase('value '),
  },
  {
    action: 'draft',
    keys: ['D'],
    group: 'act',
    means: phrase('ask for a draft'),
    hintOn: ['moves'],
    hint: phrase('model draft '),
  },
  { action: 'mute', keys: ['M'], group: 'act', means: phrase('mute or resume') },
  {
    action: 'override',
    keys: ['O'],
    group: 'act',
    means: phrase('override its limits'),
    hintOn: ['overview', 'incident', 'plan'],
    hint: phrase('override '),
  },
  {
    action: 'pause-entity',
    keys: ['H'],
    group: 'act',
    means: phrase('pause or resume an entity'),
    hintOn: ['overview', 'entity', 'map', ...entityListKinds],
    hint: phrase('pause '),
  },
  {
    action: 'adopt',
    keys: ['A'],
    group: 'act',
    means: phrase('adopt or give back a change'),
    hintOn: ['overview'],
    hint: phrase('adopt '),
  },
  { action: 'feedback', keys: ['F'], group: 'act', means: phrase('give feedback') },
  {
    action: 'pause',
    keys: ['P'],
    group: 'act',
    means: phrase('pause or resume the agent'),
    hintOn: ['overview'],
    hint: phrase('pause agent '),
  },
  { action: 'hold-time', keys: ['space'], group: 'demo', means: phrase('pause or resume the simulation') },
  { action: 'faster', keys: ['+', '='], group: 'demo', means: phrase('faster') },
  { action: 'slower', keys: ['-'], group: 'demo', means: phrase('slower') },
  {
    action: 'quit',
    keys: ['q'],
    group: 'move',
    means: phrase('quit; agent stays up'),
    hintOn: ['overview'],
    hint: phrase('quit '),
  },
];

/** The action of a key outside dialogs and prompts; undefined if the key is unbound. */
export function actionOfKey(key: string, bound: Keymap): KeyAction | undefined {
  return bound.find(({ keys }) => keys.includes(key))?.action;
}

/** An action's name as a `:` command and in the keys file. */
export function keyActionCommandName(action: KeyAction): string {
  return action.replace(/^go-/, '');
}

const keyNames: Readonly<Record<string, string>> = {
  enter: 'Enter',
  esc: 'Esc',
  tab: 'Tab',
  space: 'Space',
  pagedown: 'PgDn',
  pageup: 'PgUp',
};

/** The display names of an action's keys, or its `:` command if it has no key. */
export function keyLabelsOfAction(action: KeyAction, bound: Keymap): string[] {
  const { keys } = bound.find((entry) => entry.action === action)!;
  return keys.length === 0 ? [`:${keyActionCommandName(action)}`] : keys.map((key) => keyNames[key] ?? key);
}

export const primaryKeyLabel = (action: KeyAction, bound: Keymap): string => keyLabelsOfAction(action, bound)[0]!;
export const navigationKeysText = (bound: Keymap): string =>
  `${primaryKeyLabel('down', bound)}/${primaryKeyLabel('up', bound)}`;

const writeActions: ReadonlySet<KeyAction> = new Set(
  defaultKeymap.filter(({ group }) => group === 'act').map(({ action }) => action),
);

/** The keymap without write actions in read-only mode, and without demo keys outside the demo. */
export function availableKeyBindings(bound: Keymap, isReadOnly: boolean, isDemo: boolean): Keymap {
  return bound.filter((entry) => !(isReadOnly && writeActions.has(entry.action)) && (isDemo || entry.group !== 'demo'));
}

export function isMutatingKeyAction(action: KeyAction): boolean {
  return writeActions.has(action);
}
