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
  why: 'because WHY',
};
export type ArgumentKind = keyof typeof placeholders;

export interface CommandEntry<Name extends string = CommandName> {
  readonly name: Name;
  readonly aliases: readonly string[];
  /** The whole grammar, in order. */
  readonly args: readonly (ArgumentKind | `${ArgumentKind}?`)[];
  readonly summary: string;
  /** Its full name in the CLI. */
  readonly cli: string | null;
  /** Where it can be typed. The TUI and the web UI have screens in place of the other commands. */
  readonly frontEnds: readonly FrontEnd[];
  /** What it asks of the agent, which decides who may run it. */
  readonly type: AgentCommand['type'] | null;
  /** `if-wordy`: it starts or stops repairs, so words that are not marked as the reason must not be a condition. */
  readonly confirms: 'never' | 'if-wordy' | 'always';
}

function entry<Name extends string>(
  name: Name,
  args: CommandEntry<Name>['args'],
  summary: string,
  rest: Partial<Omit<CommandEntry<string>, 'name'>>,
): CommandEntry<Name> {
  return { name, args, summary, aliases: [], cli: null, frontEnds: ['chat'], type: null, confirms: 'never', ...rest };
}

const frontEnds: readonly FrontEnd[] = ['chat', 'tui', 'web'];

const order = { type: 'propose', frontEnds } as const;

/** What an operator can tell a running agent. */
export const commandTable = [
  entry('status', [], phrase('The impact, its causes and the next step'), { cli: 'cluster status', aliases: ['상태'] }),
  entry('incidents', [], phrase('The open incidents'), { cli: 'incident ls' }),
  entry('incident', ['incident'], phrase('The timeline of an incident'), { cli: 'incident show', aliases: ['inc'] }),
  entry('brief', ['incident'], phrase('The facts of an incident, as the language model gets them'), {
    cli: 'incident brief',
  }),
  entry('approvals', [], phrase('The plans that wait for approval'), { cli: 'decision pending' }),
  entry('why', ['plan'], phrase('A plan with its evidence and its verdict'), { cli: 'decision show' }),
  entry('holds', [], phrase('The holds in force'), { cli: 'hold ls' }),
  entry('outstanding', [], phrase('What the agent has left changed'), { cli: 'outstanding ls' }),
  entry('changes', [], phrase('What was changed in the cluster'), { cli: 'change ls' }),
  entry('forecast', ['name?'], phrase('What breaks next'), { cli: 'cluster forecast' }),
  entry('impact', ['name'], phrase('What stops if this entity stops'), { cli: 'cluster map' }),
  entry('policy', ['name?'], phrase('What the policy allows'), { cli: 'policy matrix' }),
  entry('report', ['name?'], phrase('The last day; or name an incident, handover or week'), { cli: 'cluster report' }),
  entry('fleet', [], phrase('All agents that share a database'), { cli: 'fleet status' }),
  entry('moves', ['incident'], phrase('The actions that can be proposed'), { cli: 'plan moves', type: 'list-moves' }),
  entry('approve', ['plan', 'why?'], phrase('Approve a plan'), {
    cli: 'decision approve',
    aliases: ['승인'],
    type: 'answer',
    frontEnds,
    confirms: 'if-wordy',
  }),
  entry('reject', ['plan', 'why?'], phrase('Reject a plan'), {
    cli: 'decision reject',
    aliases: ['deny', '반려', '거절'],
    type: 'answer',
    frontEnds,
  }),
  entry(
    'stop',
    ['decision', 'why?'],
    phrase('Stop a plan after its current step; before it starts, an approver withdraws its approval'),
    { type: 'stop-after-step' },
  ),
  entry('ack', ['incident', 'why?'], phrase('Take an incident, and stop its escalation'), {
    cli: 'incident ack',
    aliases: ['own', 'acknowledge'],
    type: 'own',
    frontEnds,
  }),
  entry('handover', ['incident', 'person', 'why?'], phrase('Offer an incident to someone else'), { type: 'own' }),
  entry('mute', ['incident', 'duration', 'why?'], phrase('Stop pages; remediation continues'), {
    cli: 'incident mute',
    type: 'mute',
    frontEnds,
  }),
  entry('unmute', ['incident', 'why?'], phrase('End a mute'), { cli: 'incident unmute', type: 'unmute', frontEnds }),
  entry('silence', ['incident', 'duration', 'why?'], phrase('Stop pages and remediation'), {
    cli: 'incident silence',
    confirms: 'if-wordy',
    type: 'silence',
    frontEnds,
  }),
  entry('unsilence', ['incident', 'why?'], phrase('End a silence'), {
    cli: 'incident unsilence',
    confirms: 'if-wordy',
    type: 'silence',
    frontEnds,
  }),
  entry(
    'override',
    ['incident', 'duration?', 'why?'],
    phrase('List the limits that block an incident; with a duration and a reason, lift them'),
    { cli: 'incident override', type: 'override', frontEnds },
  ),
  entry('accept', ['incident', 'why?'], phrase('Close an incident at its current level'), {
    cli: 'incident accept',
    confirms: 'if-wordy',
    type: 'accept',
    frontEnds,
  }),
  entry('feedback', ['incident', 'label', 'why?'], phrase('Say whether the diagnosis was right'), {
    cli: 'feedback',
    type: 'feedback',
    frontEnds,
  }),
  entry('hold', ['entity', 'duration', 'why?'], phrase('Keep the agent from acting on an entity'), {
    cli: 'hold add',
    confirms: 'if-wordy',
    aliases: ['보류'],
    type: 'hold',
    frontEnds,
  }),
  entry('release', ['entity', 'why?'], phrase('End a hold'), {
    cli: 'hold rm',
    aliases: ['unhold'],
    type: 'release',
    frontEnds,
    confirms: 'if-wordy',
  }),
  entry('adopt', ['name', 'why?'], phrase('Keep a change that the agent made'), {
    cli: 'outstanding adopt',
    confirms: 'if-wordy',
    type: 'adopt-change',
    frontEnds,
  }),
  entry('give-back', ['name', 'why?'], phrase('Undo a change that the agent made'), {
    cli: 'outstanding give-back',
    type: 'give-back',
    frontEnds,
    confirms: 'if-wordy',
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
  entry('pause', ['why?'], phrase('Pause the whole agent'), {
    cli: 'agent pause',
    aliases: ['일시정지'],
    type: 'pause',
    frontEnds,
    confirms: 'always',
  }),
  entry('resume', ['why?'], phrase('End a pause'), {
    cli: 'agent resume',
    aliases: ['unpause', '재개'],
    type: 'resume',
    frontEnds,
    confirms: 'if-wordy',
  }),
  entry('lang', ['language'], phrase('Choose the language of replies to you'), { aliases: ['language'] }),
  entry('help', ['name?'], phrase('List the commands, or explain one'), { aliases: ['도움말'] }),
];

export type CommandName = (typeof commandTable)[number]['name'];

/** The first words of the commands that only the CLI has. The other front ends refuse them by name. */
export const cliOnlyCommands: readonly string[] = `agent alert alerts audit backtest breaker case chaos chat cluster
  completion config decision demo describe doctor entity hosts init investigator look map mcp models page patch plan web
  playbook profile record replay scan shadow shell source sources store transcript tui workload`.split(/\s+/);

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
