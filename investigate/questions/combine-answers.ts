import type { DirectReply, InvestigationAnswer } from '../../model/investigation/investigation.ts';
import { inLanguage, t } from '../../model/messages/language.ts';
import type { QuestionFocus } from '../../views/answers/investigator.ts';
import { withDirectReply } from './direct/direct-answer.ts';

/** Whether the rules have neither the cause nor the fact that was asked for. */
export function rulesLackAnswer(
  ruled: InvestigationAnswer,
  direct: DirectReply | null,
  { wants }: QuestionFocus,
): boolean {
  if (direct !== null) return direct.sure !== 'sure';
  return ruled.sure === 'unsure' || (wants === null && ruled.causes.length === 0);
}

/** What is shown while the model works. If it is to lead, its answer must not come after a screen of guesses. */
export function interimAnswer(
  ruled: InvestigationAnswer,
  direct: DirectReply | null,
  modelLeads: boolean,
): InvestigationAnswer {
  const answer = withDirectReply(ruled, direct);
  return modelLeads ? { ...answer, claims: [], nextSteps: [], foundNothing: [], wouldSettle: [] } : answer;
}

export function finalAnswer(
  checked: InvestigationAnswer,
  direct: DirectReply | null = null,
  modelLeads = false,
): InvestigationAnswer {
  const answer = withDirectReply(checked, direct);
  const { model = [], rules = [] } = Object.groupBy(answer.claims, ({ from }) =>
    from === 'model' ? 'model' : 'rules',
  );
  const [first] = model;
  if (!modelLeads || first === undefined) return answer;
  return {
    ...answer,
    answer: inLanguage(answer.language, () => t`The model answers: ${first.text}`),
    claims: [...model, ...rules],
    // The confidence of the rules was in their own sentence.
    sure: answer.sure === 'sure' ? 'likely' : answer.sure,
    nextSteps: answer.understood ? answer.nextSteps : [],
  };
}
