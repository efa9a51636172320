import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { ModelAnswer, ModelWords } from '../model-answer.ts';

/*
 * The model's cause, advice and warning, each marked as its own. Without its words, as in the journal's copy of a page, a line
 * says what the journal holds. The daemon finds these lines of a message by their templates, and puts the words in.
 */

export const modelLineTemplates = {
  cause: phrase('the model says (unverified): {0}'),
  fix: phrase('the model suggests (unverified): {0}'),
  risk: phrase('the model warns (unverified): {0}'),
} as const;

/** A double quote would end the quotation, and the rest would read as the agent's own words. */
export const quotedWords = (text: string): string => `"${text.replace(/["“”＂]/g, "'").replace(/\s+/g, ' ')}"`;

const modelLine = (part: keyof typeof modelLineTemplates, words: ModelWords | null, otherwise: Statement): Statement =>
  templated(modelLineTemplates[part], words?.[part] ? quotedWords(words[part]) : otherwise);

export function modelCauseLine({ culprit, changeId, advice }: ModelAnswer, words: ModelWords | null): Statement {
  const blamed =
    changeId !== undefined
      ? templated(phrase('the change {0} is at fault'), changeId)
      : culprit !== undefined
        ? templated(phrase('{0} is at fault'), culprit.id)
        : templated(
            advice?.isHarmed === false ? phrase('no work is harmed') : phrase('no watched service is at fault'),
          );
  return modelLine('cause', words, blamed);
}

export function modelStepLine({ culprit, advice }: ModelAnswer, words: ModelWords | null, { id }: Incident): Statement {
  const step =
    advice?.choices[0]?.action === 'wait'
      ? templated(phrase('wait, and change nothing yet'))
      : culprit !== undefined
        ? templated(phrase('look first at {0}'), culprit.id)
        : templated(phrase('a person should take over {0}'), id);
  return modelLine('fix', words, step);
}

/** Empty unless the model has named a risk. */
export const modelRiskLines = ({ advice }: ModelAnswer, words: ModelWords | null): Statement[] =>
  advice?.namesRisk || words?.risk
    ? [modelLine('risk', words, templated(phrase('a repair of this fault has a risk')))]
    : [];
