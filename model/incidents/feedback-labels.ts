import { phrase, t } from '../messages/language.ts';

/** The feedback that an operator can give on an incident. `undo` withdraws all earlier feedback on it. */
export const feedbackLabels = ['right', 'wrong-cause', 'not-an-incident', 'undo'] as const;
export type FeedbackLabel = (typeof feedbackLabels)[number];

export const feedbackButtonTexts: Readonly<Record<FeedbackLabel, string>> = {
  right: phrase('Right'),
  'wrong-cause': phrase('Wrong cause'),
  'not-an-incident': phrase('Not an incident'),
  undo: phrase('Withdraw'),
};

/** The question in the feedback dialog, and a note on what the answer changes. */
export function feedbackPrompt(incident: string): [asks: string, means: string] {
  return [
    t`Was the agent right about ${incident}?`,
    t`A wrong cause is ruled out in future, and a false alarm no longer opens an incident. Outages are always reported.`,
  ];
}
