import { causeKinds } from '../../../model/incident.ts';
import type { FeedbackLabel } from '../../../model/incidents/feedback-labels.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, type CliOptionEntry, columnsOption, reasonCliOption, watchOptions } from '../entry.ts';

function saying(says: FeedbackLabel, summary: string, example = '', ...options: CliOptionEntry[]): CliCommandEntry {
  return {
    name: `feedback ${says}`,
    args: '<incident>',
    summary,
    options: [...options, reasonCliOption],
    example: `homeostat feedback ${says} INC-0042 ${example}`.trim(),
    load: async () => (await import('./feedback.ts')).createFeedbackCommand(says),
  };
}

/** CLI commands with which operators give feedback on the agent's incidents and diagnoses. */
export const feedbackCommands: readonly CliCommandEntry[] = [
  saying(
    'not-an-incident',
    phrase('Close an incident as a false alarm; the same pattern opens no new incident'),
    '--why "nightly batch"',
  ),
  saying('wrong-cause', phrase('Rule out the top cause of an incident, now and when it recurs'), '--cause hot-key', [
    '--cause <kind>',
    phrase('the actual cause'),
    causeKinds,
  ]),
  saying('right', phrase('Confirm an incident and its first cause')),
  saying('undo', phrase('Withdraw the feedback on an incident')),
  {
    name: 'feedback ls',
    args: '',
    summary: phrase('List the active feedback and its effects'),
    options: [columnsOption, ...watchOptions],
    example: 'homeostat feedback ls',
    load: async () => (await import('./feedback.ts')).listFeedback,
  },
  {
    name: 'feedback calibration',
    args: '',
    summary: phrase('Show how often each detector, cause and prediction was right on this cluster'),
    options: watchOptions,
    example: 'homeostat feedback calibration',
    load: async () => (await import('./feedback.ts')).showCalibration,
  },
];
