import { describeUnattendedChange, sourceFixOf } from '../../agent/execute/unattended-notice.ts';
import { isUnattendedChange } from '../../agent/knowledge/attempts.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge-types.ts';
import { outstandingChanges } from '../../agent/knowledge/outstanding.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { formatAction } from '../../model/text.ts';
import type { AnswerPart, AnswerRow } from '../answers/answer-parts.ts';
import { sharedNamePrefix, withOwnNames } from '../situation/own-names.ts';
import { dayAndTimeText, nonEmptySections } from './sheet.ts';

export const unattendedSince = ({ decisions }: Knowledge, fromMs: number): Decision[] =>
  [...decisions.values()].filter(
    (decision) => (decision.outcome?.atMs ?? fromMs) >= fromMs && isUnattendedChange(decision),
  );

/** How a report begins: what the agent changed with nobody's approval, and what the next deploy would break again. */
export function unattendedSections(knowledge: Knowledge, fromMs: number): AnswerPart[] {
  const prefix = sharedNamePrefix({ knowledge });
  const toFix = outstandingChanges(knowledge).flatMap((change) =>
    sourceFixOf(change).map(
      (why): AnswerRow => ({
        lead: `${withOwnNames(change.spec.target.id, prefix)}:`,
        text: `${renderStatement(why)}.`,
        evidence: change.decisionIds,
      }),
    ),
  );
  return [
    ...renderForDisplay(
      nonEmptySections({
        [phrase('Changed unattended')]: unattendedSince(knowledge, fromMs).map((decision) =>
          changeRow(knowledge, decision),
        ),
        [phrase('Still to fix at the source')]: toFix,
        [phrase('Would have run alone')]: wouldRunAloneRows(knowledge, fromMs),
      }),
    ),
  ];
}

function changeRow(knowledge: Knowledge, decision: Decision): AnswerRow {
  const { id, plan, intendedAtMs } = decision;
  const { does, diff, result, takeBack, commands } = describeUnattendedChange(knowledge, decision);
  const [startedAtMs = plan.atMs] = intendedAtMs.values();
  return {
    lead: `${dayAndTimeText(startedAtMs)}, ${id}: ${renderStatement(does)}.`,
    text: [...diff, result, takeBack].map((line) => renderStatement(line).trim()).join('. '),
    ...(commands.length > 0 && { command: commands.join(' && ') }),
  };
}

/** Only the first plan of each incident, because the later ones might not have been needed. */
export function wouldRunAloneRows({ decisions, incidents }: Knowledge, fromMs: number): AnswerRow[] {
  const rows = new Map<string, AnswerRow>();
  for (const { id, plan, verdict } of decisions.values()) {
    const alone = verdict?.wouldRunAlone;
    if (alone === undefined || alone.atMs < fromMs || rows.has(plan.incidentId)) continue;
    const does = withOwnNames(
      plan.steps.map(({ action }) => formatAction(action)).join(', '),
      incidents.get(plan.incidentId)?.namePrefix,
    );
    rows.set(plan.incidentId, {
      lead: `${dayAndTimeText(alone.atMs)}, ${id}:`,
      text: t`${alone.preset} would have done this alone: ${does}`,
      command: `homeostat why ${id}`,
    });
  }
  return [...rows.values()];
}
