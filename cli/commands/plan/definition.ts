import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, columnsOption } from '../entry.ts';

export const planCommands: readonly CliCommandEntry[] = [
  {
    name: 'plan moves',
    args: '<incident>',
    summary: phrase('List the actions that can be proposed for an incident, each with the verdict that it would get'),
    options: [columnsOption],
    example: 'homeostat plan moves INC-0042',
    load: async () => (await import('./plan.ts')).listCandidateActionsCommand,
  },
  {
    name: 'plan propose',
    args: '[incident]',
    summary: phrase('Propose a patch or up to three steps; the plan is rehearsed, guarded and verified like any other'),
    options: [
      ['--step <step...>', phrase('ACTION:TARGET[:VALUE], or the id of a move, such as A3 or A3:+2')],
      ['--patch <object>', phrase('the object to patch, as KIND/NAMESPACE/NAME')],
      ['--set <field...>', phrase('FIELD=VALUE; a value is JSON or plain text, and null removes the field')],
      ['--dry-run', phrase('show the rehearsal and the verdict, and record nothing')],
      ['--why <text>', phrase('the reason, shown to approvers and kept in the journal')],
    ],
    example: 'homeostat plan propose INC-0042 --step workload.scale:worker:+2 --why "the backlog is growing"',
    load: async () => (await import('./plan.ts')).planProposeCommand,
  },
  {
    name: 'plan draft',
    args: '<incident>',
    summary: phrase('Ask the language model to draft a plan; a draft always needs an approval'),
    options: [],
    example: 'homeostat plan draft INC-0042',
    load: async () => (await import('./plan.ts')).planDraftCommand,
  },
];
