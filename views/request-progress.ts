import { t, term } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { DecisionView } from './decision.ts';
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
}: DecisionView): RequestProgress {
  const progress = (stage: RequestProgress['stage'], ...lines: (string | null | undefined)[]) => ({
    stage,
    title: `${id} ${stage === 'held' ? t`is approved, but cannot start yet` : term(state)}: ${card?.title ?? ''}`,
    lines: lines.flatMap((line) => (line ? escapeForDisplay(line, 900) : [])),
  });
  if (outcome !== null)
    return progress(
      'ended',
      outcome.undone === 'not-needed' ? outcomeReason(outcome) : outcomeText(outcome),
      ...said
        .slice(0, 3)
        .map((check) => t`expected ${check.said}; measured ${check.was}${expectationMetSuffix(check.hit)}`),
    );
  if (state === 'acting' || state === 'verifying') return progress('running', t`The measured result follows here.`);
  if (approval?.state === 'requested')
    return { ...progress('waiting'), title: t`${id} waits for approval: ${card?.title ?? ''}` };
  if (approval?.state === 'approved')
    return verdict?.effect === 'deny' ? progress('held', verdict.why) : progress('waiting');
  const refusal = approval?.answers.find(({ answer }) => answer === 'deny');
  const why = refusal ? [t`deny by ` + refusal.person.id, refusal.reason ?? []].flat().join(': ') : approval?.why;
  return progress('ended', why, t`Nothing has changed.`);
}
