import type { AgentCommand, LiveGroups } from '../model/command.ts';
import type { Operator } from '../model/plans/approval.ts';
import type { AgentApi } from './agent-api.ts';
import { requiredApproverOf } from './approver.ts';
import { parseDecisionId } from './commands/arguments.ts';
import { commandReplyText } from './commands/reply.ts';
import { commandNamed, commandTable, type FrontEnd } from './commands/table.ts';

/** Whether a command line is worth offering to the reader. It is only a hint: the agent checks each command. */
export type CommandFilter = (cli: string) => boolean;

export function commandsUsableBy(
  api: Pick<AgentApi, 'mayRun' | 'groupsOf' | 'knowledge' | 'status'>,
  person: Operator,
  liveGroups: LiveGroups,
  hasScopeFor: (type: AgentCommand['type']) => boolean = () => true,
): CommandFilter {
  return (line) => {
    const [program, first = '', second = ''] = line.split(' ');
    const entry = commandTable.findLast(({ cli }) => cli === `${first} ${second}`) ?? commandNamed(first);
    if (program !== 'homeostat' || !entry?.type || line.endsWith(' --help')) return true;
    if (!hasScopeFor(entry.type)) return false;
    const id = entry.type === 'answer' ? parseDecisionId(second) : null;
    const approval = id && api.knowledge().decisions.get(id)?.approval;
    // An approval has its own list of who may answer.
    if (!approval) return api.mayRun(person, liveGroups, entry.type);
    if (approval.answers.some((answer) => answer.person.id === person.id)) return false;
    if (entry.name === 'approve')
      return requiredApproverOf(api, { decisionId: id }, { person, liveGroups })?.callerMayApprove !== false;
    return api.groupsOf(person.id, liveGroups).some((group) => approval.need.from.includes(group));
  };
}

/** A command line as it is typed in a front end; null if it needs a shell. */
export function typedCommand(cli: string, frontEnd: FrontEnd): string | null {
  const plain = cli.replace(/ --(plan|confirm) [\w-]+| --open$/g, '');
  if (!cli.startsWith('homeostat ') || / --(?!for |why )/.test(plain)) return null;
  const typed = /^homeostat ask (['"])(.*)\1$/.exec(plain)?.[2] ?? commandReplyText(plain, frontEnd);
  return typed === plain ? null : typed;
}
