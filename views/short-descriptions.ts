import { type ActionSpec, actionDoneText } from '../model/actions.ts';
import type { EntityRef } from '../model/entity.ts';
import { causeTitle } from '../model/incidents/cause-title.ts';
import { t } from '../model/messages/language.ts';
import { exhaustionOfSignal } from '../model/prediction/signal.ts';
import type { Statement } from '../model/statement.ts';
import { escapeForDisplay } from '../model/text.ts';

/** Describes a cause in a short sentence: `worker-5 leaked memory`. */
export function causeText(cause: {
  readonly kind: string;
  readonly entity: EntityRef;
  readonly condition?: Parameters<typeof causeTitle>[2];
  readonly evidenceFor?: readonly { readonly text: Statement | string; readonly signalId?: string | null }[];
  readonly evidenceAgainst?: readonly { readonly text: Statement | string }[];
}): string {
  // This cause is mostly found days before the disk is full.
  if (cause.kind === 'disk-fill' && !cause.evidenceFor?.some(({ text }) => saysFull(text)))
    return t`Disk of ${plainName(cause.entity)} is filling up`;
  return escapeForDisplay(causeTitle(cause.kind, plainName(cause.entity), cause.condition, cause));
}

function saysFull(text: Statement | string): boolean {
  if (typeof text === 'string') return false;
  return text.code === 'about' ? saysFull(text.values.why) : exhaustionOfSignal({ explanation: text })?.isFull === true;
}

/** Describes a completed action: `Scaled worker to 10`. */
export function completedActionText(spec: ActionSpec): string {
  const detail =
    spec.name === 'workload.scale'
      ? t` to ${spec.params.to}`
      : 'container' in spec.params
        ? t` (container ${String(spec.params.container)})`
        : '';
  return actionDoneText(spec, plainName(spec.target)) + detail;
}

/** The entity's id without its kind, which the surrounding sentence implies. */
function plainName({ id }: EntityRef): string {
  return escapeForDisplay(id, 200);
}
