import { t, term } from '../../model/messages/language.ts';
import { approvalsView } from '../../views/approvals.ts';
import type { DecisionView } from '../../views/decision.ts';
import { type DetailBlock, detailBlockRow } from './blocks.ts';
import { shortDuration } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { primaryKeyLabel } from './keymap.ts';
import { styledSpan } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';

/** The pending approval request with its approvers and deadline, or how it was closed. */
export function approvalBlock(
  decision: DecisionView | null,
  { knowledge, nowMs }: UiSnapshot,
  view: TuiDisplayOptions,
): DetailBlock {
  const request = approvalsView(knowledge, nowMs).find(({ id }) => id === decision?.id);
  if (request !== undefined) {
    const keys = view.isReadOnly
      ? t`This screen is read-only.`
      : t`${primaryKeyLabel('approve', view.keymap)} opens the dialog; "Not now" is preselected.`;
    return {
      title: t`APPROVE?`,
      rows: [
        detailBlockRow(
          0,
          styledSpan(t`${request.approvedBy.length} of ${request.need} from ${request.from.join(', ')}. `),
          styledSpan(t`Left: ${shortDuration(request.leftMs)}`, 'accent'),
        ),
        ...(request.patchLines ?? []).map((line) => detailBlockRow(0, line)),
        ...(request.consequences ?? []).map((text) => detailBlockRow(0, styledSpan(text, 'strong'))),
        detailBlockRow(0, styledSpan(keys, 'strong')),
      ],
    };
  }
  const approval = decision?.approval ?? null;
  if (approval === null) return { title: t`APPROVAL`, rows: [detailBlockRow(0, styledSpan(t`none needed`, 'dim'))] };
  return {
    title: t`APPROVAL ${term(approval.state)}`,
    rows: [
      ...approval.answers.map(({ answer, person, reason }) =>
        detailBlockRow(
          2,
          `${answer === 'approve' ? t`approved by ${person.id} in ${person.via}` : t`denied by ${person.id} in ${person.via}`}${reason === null ? '' : `: ${reason}`}`,
        ),
      ),
      ...(approval.why === null ? [] : [detailBlockRow(0, styledSpan(approval.why, 'dim'))]),
    ],
  };
}
