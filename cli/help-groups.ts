import { phrase } from '../model/messages/language.ts';
import type { commandGroupDescriptions } from './commands/entry.ts';

type Noun = keyof typeof commandGroupDescriptions;

/** What `homeostat --help` lists: the way from a first scan to a verified repair, and the demo. */
export const gettingStartedCommands = [
  'scan',
  'init',
  'doctor',
  'run',
  'status',
  'approve',
  'why',
  'pause',
  'tui',
  'demo',
];

/** Commands that `homeostat help --all` only names, each beside the command that most people need instead. */
export const relatedCommands: Readonly<Record<string, readonly string[]>> = {
  ask: ['chat', 'look', 'describe'],
  pause: ['resume', 'mute', 'unmute', 'silence', 'unsilence', 'hold', 'release'],
};

/** Commands for testing and evaluating the agent itself, which `homeostat help --all` only names. */
export const specialistCommands = ['chaos', 'backtest', 'case', 'transcript', 'models', 'shadow'];

/** The headings of `homeostat help --all`, in order. */
export const helpGroupHeadings = {
  first: phrase('Getting started:'),
  investigate: phrase('Inspect and investigate:'),
  respond: phrase('Respond to incidents:'),
  policy: phrase('Policies and playbooks:'),
  evaluate: phrase('Test and evaluate:'),
  administer: phrase('Administer the agent:'),
};
type Group = keyof typeof helpGroupHeadings;

const groupOfNoun: Readonly<Partial<Record<Noun, Group>>> = {
  incident: 'respond',
  decision: 'respond',
  plan: 'respond',
  change: 'respond',
  hold: 'respond',
  workload: 'respond',
  outstanding: 'respond',
  breaker: 'respond',
  feedback: 'respond',
  policy: 'policy',
  playbook: 'policy',
  profile: 'policy',
  record: 'policy',
  chaos: 'evaluate',
  backtest: 'evaluate',
  models: 'evaluate',
  case: 'evaluate',
  transcript: 'evaluate',
  alert: 'evaluate',
  agent: 'administer',
  config: 'administer',
  hosts: 'administer',
  source: 'administer',
  audit: 'administer',
  store: 'administer',
  fleet: 'administer',
  shell: 'administer',
};

/** Command aliases that `--help` lists under a different heading than their parent command. */
const groupOfAlias: Readonly<Record<string, Group>> = {
  chat: 'investigate',
  web: 'investigate',
  resume: 'respond',
  replay: 'evaluate',
};

/**
 * Returns the heading under which `--help` lists a top-level command.
 * @param name a command group such as `incident`, or an alias such as `ack`
 * @param noun the command group that `name` belongs to
 */
export function helpGroupOf(name: string, noun: string): string {
  if (gettingStartedCommands.includes(name)) return helpGroupHeadings.first;
  return helpGroupHeadings[groupOfAlias[name] ?? groupOfNoun[noun as Noun] ?? 'investigate'];
}
