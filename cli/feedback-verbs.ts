import { causeKinds } from '../model/incident.ts';
import type { Saying } from '../model/saying.ts';
import { phrase } from '../model/words/language.ts';
import { columns, type OptionEntry, type VerbEntry, watching, why } from './verb-entry.ts';

function saying(says: Saying, summary: string, example = '', ...options: OptionEntry[]): VerbEntry {
  return {
    name: `feedback ${says}`,
    args: '<incident>',
    summary,
    options: [...options, why],
    example: `homeostat feedback ${says} INC-0042 ${example}`.trim(),
    load: async () => (await import('./verbs/feedback.ts')).giveFeedback(says),
  };
}

/** Verbs by which people judge the agent. */
export const feedbackVerbs: readonly VerbEntry[] = [
  saying('not-an-incident', phrase('End an incident; the same shape opens none again'), '--why "nightly batch"'),
  saying('wrong-cause', phrase('Set the first cause of an incident aside, now and next time'), '--cause hot-key', [
    '--cause <kind>',
    phrase('what it was instead'),
    causeKinds,
  ]),
  saying('right', phrase('Confirm an incident and its first cause')),
  saying('undo', phrase('Take back what was said of an incident')),
  {
    name: 'feedback ls',
    args: '',
    summary: phrase('List the feedback that counts, and what it changes'),
    options: [columns, ...watching],
    example: 'homeostat feedback ls',
    load: async () => (await import('./verbs/feedback.ts')).listFeedback,
  },
  {
    name: 'feedback calibration',
    args: '',
    summary: phrase('Show how often each detector, cause and prediction was right on this cluster'),
    options: watching,
    example: 'homeostat feedback calibration',
    load: async () => (await import('./verbs/feedback.ts')).showCalibration,
  },
];
