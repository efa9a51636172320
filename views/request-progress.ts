import { t } from '../model/messages/language.ts';
import { escapeForDisplay, formatAction } from '../model/text.ts';
import { type DecisionView, decisionStateText } from './decision.ts';
import { expectationMetSuffix } from './format-amounts.ts';
import { outcomeReason } from './outcome-reason.ts';
import { outcomeText } from './record-line.ts';

/** What to tell the person who asked for a plan. It is told once for each stage. */
export interface RequestProgress {
  readonly stage: 'waiting' | 'held' | 'running' | 'ended';
  readonly title: string;
  readonly lines: readonly string[];
}

/** Derived from the state, not from events, so a follower that was away tells only what is true now. */
export function requestProgressOf({
  id,
  state,
  card,
  approval,
  verdict,
  outcome,
  said,
  plan,
  actions,
}: DecisionView): RequestProgress {
  const progress = (stage: RequestProgress['stage'], ...lines: (string | null | undefined)[]) => ({
    stage,
    title: `${id} ${stage === 'held' ? t`is approved, but cannot start yet` : decisionStateText({ state, plan })}: ${card?.title ?? ''}`,
    lines: lines.flatMap((line) => (line ? escapeForDisplay(line, 900) : [])),
  });
  // The outcome of a storm's request counts its parts itself.
  const left = plan.steps.filter(
    (step) =>
      plan.parts === undefined && !actions.some(({ stepId, state }) => stepId === step.id && state !== 'refused'),
  );
  if (outcome !== null)
    return progress(
      'ended',
      outcome.undone === 'not-needed' ? outcomeReason(outcome) : outcomeText(outcome),
      left.length > 0 ? t`Not carried out: ${left.map(({ action }) => formatAction(action)).join(', ')}` : null,
      outcome.undone === 'undo-failed'
        ? t`The change may be partly made, or still running. Check its target, which stays on hold until it is resumed; see "status".`
        : null,
      ...said
        .filter(({ hit }) => hit !== null)
        .slice(0, 3)
        .map((check) => t`expected ${check.said}; measured ${check.was}${expectationMetSuffix(check.hit)}`),
    );
  if (state === 'acting' || state === 'verifying') return progress('running', t`The measured result follows here.`);
  if (approval?.state === 'requested')
    return { ...progress('waiting'), title: t`${id} waits for approval: ${card?.title ?? ''}` };
  if (approval?.state === 'approved') {
    // A new consequence withdraws the approval in the next cycle, and is reported then.
    const isHeld = verdict?.effect === 'deny' && !verdict.checks.some(({ code }) => code === 'GUARD_NEW_CONSEQUENCE');
    return isHeld ? progress('held', verdict.why) : progress('waiting');
  }
  const again = card?.commands.find(({ kind }) => kind === 'offer-again');
  const wayBack = again && t`to offer it again: ${`reoffer ${id}`}`;
  if (approval?.state === 'withdrawn' || approval?.state === 'expired')
    return progress(
      'ended',
      approval.why,
      wayBack ?? t`${id} has changed nothing. Check "status", and ask again if it is still needed.`,
    );
  const refusal = approval?.answers.find(({ answer }) => answer === 'deny');
  const why = refusal ? [t`deny by ` + refusal.person.id, refusal.reason ?? []].flat().join(': ') : approval?.why;
  return progress('ended', why, t`Nothing has changed.`, wayBack);
}
