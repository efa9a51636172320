import type { Profile } from '../../../config/profile.ts';
import { reservedCauseIds } from '../../../config/reserved-causes.ts';
import type { ActionName } from '../../../model/actions.ts';
import type { UserCause } from '../../../model/conditions/user-cause.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { AlertCause } from '../additions.ts';
import { bestKnownCause, causeScores, type FaultDescription } from './known-causes.ts';
import { findCauseInRunbookText, guessCauseFromAction } from './triggers.ts';

export const runbookTriggerOriginLabels = {
  option: phrase('given with --cause'),
  model: phrase('chosen by the model; review it'),
  rule: phrase('taken from the words of the runbook; review it'),
  alert: phrase('the alert that the runbook names; review it'),
  guess: phrase('a guess, since the runbook names no known fault; review it'),
} as const;

export interface RunbookTrigger {
  readonly cause: string;
  readonly by: keyof typeof runbookTriggerOriginLabels;
  /** Set if the cause has yet to be declared. */
  readonly declaration?: AlertCause;
}

interface KnownCauses {
  readonly ids: readonly string[];
  readonly profiles: readonly Profile[];
  readonly causes: readonly UserCause[];
}

/** These say only that a service is unwell, so any hint at a program's own fault says more. */
const vagueCauses: readonly (string | null)[] = [null, 'failing-service', 'slow-service', 'instance-hang'];

/**
 * Chooses the cause that a runbook is for, the most specific evidence first.
 * @param askModel chooses among the built-in causes
 */
export async function chooseTrigger(
  fault: FaultDescription,
  firstAction: ActionName,
  { ids, profiles, causes }: KnownCauses,
  askModel: () => Promise<string | null>,
): Promise<RunbookTrigger> {
  const texts = [fault.title, ...fault.opening];
  const words = texts.flatMap((text) => text.match(/[\w-]+/g) ?? []);
  const [alerted] = words.flatMap((word) => causes.filter(({ alert }) => alert === word));
  if (alerted !== undefined) return { cause: alerted.id, by: 'alert' };
  const named = findCauseInRunbookText(texts, ids);
  if (named !== null && words.includes(named)) return { cause: named, by: 'rule' };
  const known = bestKnownCause(fault, profiles, causes);
  if (known !== undefined && known.score >= causeScores.likely) return { cause: known.id, by: 'rule' };
  const chosen = await askModel();
  if (known !== undefined && vagueCauses.includes(named ?? chosen)) return { cause: known.id, by: 'rule' };
  if (chosen !== null) return { cause: chosen, by: 'model' };
  if (named !== null) return { cause: named, by: 'rule' };
  const alert = alertNameIn(fault);
  if (alert === undefined) return { cause: guessCauseFromAction(firstAction), by: 'guess' };
  const stem = alert
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, '-')
    .toLowerCase()
    .slice(0, 56);
  const id = ids.includes(stem) || reservedCauseIds.has(stem) ? `${stem}-alert` : stem;
  return { cause: id, by: 'alert', declaration: { id, title: `${alert} fired for *`, alert } };
}

/** An alert's name is in camel case, and leads the title or follows the word "alert". */
function alertNameIn({ title, opening }: FaultDescription): string | undefined {
  const found = [
    /^(?:runbook\W+)?`?(\w+)`?(?:$|:| [-–—(]| runbook| alert)/i.exec(title)?.[1],
    ...[title, ...opening].map((text) => /\balert(?: ?name)?\W+(\w+)/i.exec(text)?.[1]),
  ];
  return found.find((word = '') => /^[A-Z][A-Za-z\d]{1,40}[A-Z][a-z][A-Za-z\d]{0,40}$/.test(word));
}
