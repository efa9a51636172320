import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, columnsOption, watchOptions } from '../entry.ts';

export const incidentCommands: readonly CliCommandEntry[] = [
  {
    name: 'incident ls',
    args: '',
    summary: phrase('List incidents, the open ones first'),
    options: [
      ['--open', phrase('only those that are not resolved')],
      ['--limit <n>', phrase('how many resolved incidents (default: 100)')],
      ['--before <id>', phrase('only resolved incidents older than this one')],
      ['--all', phrase('every incident in the journal')],
      columnsOption,
      ...watchOptions,
    ],
    example: 'homeostat incident ls --open',
    load: async () => (await import('./incident.ts')).incidentListCommand,
  },
  {
    name: 'incident show',
    args: '<id>',
    summary: phrase('Show one incident: causes with evidence, decisions, timeline'),
    options: [
      ['--all', phrase('show the diagnosis and the timeline also while a repair waits for approval')],
      ...watchOptions,
    ],
    example: 'homeostat incident show 42',
    load: async () => (await import('./incident.ts')).showIncident,
  },
  {
    name: 'incident brief',
    args: '<id>',
    summary: phrase('Print the facts of an incident and the possible actions, as the language model gets them'),
    options: [],
    example: 'homeostat incident brief 42',
    load: async () => (await import('./brief.ts')).incidentBriefCommand,
  },
  {
    name: 'incident export',
    args: '<id>',
    summary: phrase('Write what the agent observed around an incident, redacted, for `replay --file`'),
    options: [['--out <file>', phrase('the recording to write')]],
    example: 'homeostat incident export 42 --out incident.jsonl.gz',
    load: async () => (await import('./export.ts')).exportIncidentCommand,
  },
];
