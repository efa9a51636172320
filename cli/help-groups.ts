import { phrase } from '../model/messages/language.ts';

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

/** Commands and command groups that are listed nowhere here come under `investigate`. */
const namesOfGroup: Readonly<Partial<Record<Group, readonly string[]>>> = {
  first: gettingStartedCommands,
  respond:
    'incident approvals reject reoffer ack override mute resume restart plan change outstanding breaker feedback'.split(
      ' ',
    ),
  policy: ['review', 'keep', 'policy', 'playbook', 'profile', 'record'],
  evaluate: [...specialistCommands, 'alerts', 'replay'],
  administer: ['config', 'hosts', 'sources', 'audit', 'store', 'fleet', 'mcp', 'completion'],
};

/** Returns the heading under which `help --all` lists a command such as `ack`, or a group such as `incident`. */
export function helpGroupOf(name: string): string {
  const [group = 'investigate'] = Object.entries(namesOfGroup).find(([, names]) => names.includes(name)) ?? [];
  return helpGroupHeadings[group as Group];
}
