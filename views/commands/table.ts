import { roleNeeded } from '../../agent/policy/authorization.ts';
import type { AgentCommand } from '../../model/command.ts';
import { feedbackLabels } from '../../model/incidents/feedback-labels.ts';
import { phrase } from '../../model/messages/language.ts';

/** The front ends that take a command as one typed line. */
export type FrontEnd = 'chat' | 'tui' | 'web';

const placeholders = {
  incident: 'INCIDENT',
  plan: 'INCIDENT|DECISION',
  decision: 'DECISION',
  entity: 'ENTITY',
  restricted: 'ENTITY|INCIDENT',
  target: 'NAME',
  replicas: 'to|by COUNT',
  action: 'ACTION [on INSTANCE] [NAME=VALUE...]',
  name: 'NAME',
  change: 'CHANGE',
  duration: 'for DURATION',
  person: '@PERSON',
  label: feedbackLabels.join('|'),
  language: 'en|ko',
  steps: 'STEP... [because WHY]',
  now: '--now',
  repairs: '--repairs',
  why: 'because WHY',
};
export type ArgumentKind = keyof typeof placeholders;

export interface CommandEntry<Name extends string = CommandName> {
  readonly name: Name;
  readonly aliases: readonly string[];
  /** The whole grammar, in order. */
  readonly args: readonly (ArgumentKind | `${ArgumentKind}?`)[];
  readonly summary: string;
  /** Its name in the CLI. */
  readonly cli: string | null;
  /** Where it can be typed. The TUI and the web UI have screens in place of the other commands. */
  readonly frontEnds: readonly FrontEnd[];
  /** What it asks of the agent, which decides who may run it. */
  readonly type: AgentCommand['type'] | null;
  /** It starts or stops repairs, so it asks about words that are not marked as the reason: they may be a condition. */
  readonly confirmsWords: boolean;
}

function entry<Name extends string>(
  name: Name,
  args: CommandEntry<Name>['args'],
  summary: string,
  rest: Partial<Omit<CommandEntry<string>, 'name'>>,
): CommandEntry<Name> {
  return {
    name,
    args,
    summary,
    aliases: [],
    cli: null,
    frontEnds: ['chat'],
    type: null,
    confirmsWords: false,
    ...rest,
  };
}

const frontEnds: readonly FrontEnd[] = ['chat', 'tui', 'web'];

const order = { type: 'propose', frontEnds } as const;

/** What an operator can tell a running agent. */
export const commandTable = [
  entry('status', [], phrase('The impact, its causes, the next step and the holds'), {
    cli: 'status',
    aliases: ['상태'],
  }),
  entry('incidents', [], phrase('The open incidents'), { cli: 'incident ls' }),
  entry('incident', ['incident'], phrase('The timeline of an incident'), { cli: 'incident show', aliases: ['inc'] }),
  entry('brief', ['incident'], phrase('The facts of an incident, as the language model gets them'), {
    cli: 'incident brief',
  }),
  entry('approvals', [], phrase('The plans that wait for approval'), { cli: 'approvals' }),
  entry('why', ['plan'], phrase('A plan with its evidence and its verdict'), { cli: 'why' }),
  entry('outstanding', [], phrase('What the agent has left changed'), { cli: 'outstanding ls' }),
  entry('changes', [], phrase('What was changed in the cluster'), { cli: 'change ls' }),
  entry('forecast', ['name?'], phrase('What breaks next'), { cli: 'forecast' }),
  entry('impact', ['name'], phrase('What stops if this entity stops'), { cli: 'map' }),
  entry('policy', ['name?'], phrase('What the policy allows'), { cli: 'policy matrix' }),
  entry('report', ['name?'], phrase('The last day; or name an incident, handover or week'), { cli: 'report' }),
  entry('fleet', [], phrase('All agents that share a database'), { cli: 'fleet status' }),
  entry('moves', ['incident'], phrase('The actions that can be proposed'), { cli: 'plan moves', type: 'list-moves' }),
  entry('approve', ['plan', 'why?'], phrase('Approve a plan'), {
    cli: 'approve',
    aliases: ['승인'],
    type: 'answer',
    frontEnds,
    confirmsWords: true,
  }),
  entry('reject', ['plan', 'why?'], phrase('Reject a plan: deny its approval'), {
    cli: 'reject',
    aliases: ['반려', '거절'],
    type: 'answer',
    frontEnds,
  }),
  entry('reoffer', ['plan'], phrase('Offer a rejected or expired repair again, for approval'), {
    cli: 'reoffer',
    type: 'offer-again',
    frontEnds,
  }),
  entry(
    'stop',
    ['decision', 'why?'],
    phrase('Stop a plan after its current step; before it starts, an approver withdraws its approval'),
    { type: 'stop-after-step' },
  ),
  entry('ack', ['incident', 'why?'], phrase('Take an incident, and stop its escalation'), {
    cli: 'ack',
    aliases: ['own', 'acknowledge'],
    type: 'own',
    frontEnds,
  }),
  entry('handover', ['incident', 'person', 'why?'], phrase('Offer an incident to someone else'), { type: 'own' }),
  entry(
    'mute',
    ['incident', 'duration', 'repairs?', 'why?'],
    phrase('Stop the pages of an incident for a while; with --repairs, silence its repairs too'),
    { cli: 'mute', type: 'mute', frontEnds },
  ),
  entry(
    'override',
    ['incident', 'duration?', 'why?'],
    phrase('List the limits that block an incident; with a duration and a reason, lift them'),
    { cli: 'override', type: 'override', frontEnds },
  ),
  entry('accept', ['incident', 'why?'], phrase('Close an incident at its current level'), {
    cli: 'incident accept',
    confirmsWords: true,
    type: 'accept',
    frontEnds,
  }),
  entry('feedback', ['incident', 'label', 'why?'], phrase('Say whether the diagnosis was right'), {
    cli: 'feedback',
    type: 'feedback',
    frontEnds,
  }),
  entry('adopt', ['name', 'why?'], phrase('Keep a change that the agent made'), {
    cli: 'outstanding adopt',
    confirmsWords: true,
    type: 'adopt-change',
    frontEnds,
  }),
  entry('give-back', ['name', 'why?'], phrase('Undo a change that the agent made'), {
    cli: 'outstanding give-back',
    type: 'give-back',
    frontEnds,
    confirmsWords: true,
  }),
  entry('restart', ['target', 'why?'], phrase('Propose to restart an instance, or all of a workload in turn'), {
    ...order,
    aliases: ['재시작'],
  }),
  entry('scale', ['target', 'replicas', 'why?'], phrase('Propose a number of replicas'), {
    ...order,
    aliases: ['스케일'],
  }),
  entry('rollback', ['target', 'why?'], phrase('Propose to roll a workload back to its previous version'), {
    ...order,
    aliases: ['roll-back', '롤백'],
  }),
  entry('drain', ['target', 'why?'], phrase('Propose to move all work off a node'), { ...order, aliases: ['드레인'] }),
  entry('run', ['action', 'why?'], phrase('Propose an action that the configuration declares'), {
    ...order,
    aliases: ['실행'],
  }),
  entry('undo', ['change', 'why?'], phrase('Propose to undo a change set'), { ...order, cli: 'change undo' }),
  entry('rehearse', ['incident', 'steps'], phrase('Try steps on the twin; changes nothing'), {
    cli: 'plan propose',
    type: 'list-moves',
  }),
  entry('propose', ['incident', 'steps'], phrase('Propose steps to the guard'), {
    cli: 'plan propose',
    type: 'propose',
  }),
  entry('draft', ['incident'], phrase('Have the language model draft a plan'), {
    cli: 'plan draft',
    type: 'draft-plan',
  }),
  entry(
    'pause',
    ['entity?', 'duration?', 'now?', 'why?'],
    phrase('Stop new plans, or put one entity on hold; --now stops all actions at once'),
    { cli: 'pause', aliases: ['일시정지'], type: 'pause', frontEnds, confirmsWords: true },
  ),
  entry(
    'resume',
    ['restricted?', 'why?'],
    phrase('End a pause, or release only one entity; an operator may also unmute an incident'),
    { cli: 'resume', aliases: ['재개'], type: 'resume', frontEnds, confirmsWords: true },
  ),
  entry('lang', ['language'], phrase('Choose the language of replies to you'), { aliases: ['language'] }),
  entry('help', ['name?'], phrase('List the commands, or explain one'), { aliases: ['도움말'] }),
];

export type CommandName = (typeof commandTable)[number]['name'];

/** The first words of the commands that only the CLI has. The other front ends refuse them by name. */
export const cliOnlyCommands: readonly string[] = `alerts audit backtest breaker case chaos chat completion config demo
  describe doctor hosts init keep look map mcp models patch plan playbook profile record replay review scan shadow sources
  store transcript tui web`.split(/\s+/);

/** Likewise, where the first word is a command of the table. */
export const cliOnlySubcommands: readonly string[] = Object.entries({
  policy: ['lint', 'test', 'expand', 'explain', 'replay', 'suggest'],
  incident: ['export'],
  fleet: ['history', 'limits', 'forget'],
  feedback: ['ls', 'calibration'],
}).flatMap(([group, names]) => names.map((name) => `${group} ${name}`));

export const commandsOf = (frontEnd: FrontEnd): CommandEntry[] =>
  commandTable.filter((one) => one.frontEnds.includes(frontEnd));

export const commandNamed = (word: string): CommandEntry | undefined =>
  commandTable.find(({ name, aliases }) => name === word || aliases.includes(word));

export const isWrite = ({ type }: CommandEntry): boolean => type !== null && type !== 'list-moves';

/** Whether it says in a verb what to do to the cluster. */
export const isOrder = ({ args: [first] }: CommandEntry): boolean =>
  first === 'target' || first === 'action' || first === 'change';

/** The lowest role of the policy that may run the command. */
export const roleOf = ({ type }: CommandEntry) => (type === null ? 'viewer' : roleNeeded[type]);

export function usageOf({ name, args }: CommandEntry): string {
  const shown = args.map((arg) => {
    const text = placeholders[arg.replace('?', '') as ArgumentKind];
    return arg.endsWith('?') ? `[${text}]` : text;
  });
  return [name, ...shown].join(' ');
}
