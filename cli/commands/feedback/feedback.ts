import type { FeedbackLabel } from '../../../model/incidents/feedback-labels.ts';
import { feedbackButtonTexts } from '../../../model/incidents/feedback-labels.ts';
import { phrase, t, term, translated } from '../../../model/messages/language.ts';
import { dateText, percentText } from '../../../model/text.ts';
import { calibratedProbabilityText, calibrationView, feedbackView } from '../../../views/feedback.ts';
import { loadConfig } from '../../config-file.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import { type CliCommand, type CliIo, exitCodes, printResult } from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { tableText, tableTextWithSelectedColumns } from '../../table.ts';
import { sendCommandAndPrintReply } from '../control/control.ts';

/** Creates the handler for `homeostat feedback not-an-incident` and the other feedback labels. */
export function createFeedbackCommand(says: FeedbackLabel): CliCommand {
  return (io, [id], { cause, why }) =>
    sendCommandAndPrintReply(io, loadConfig(io), `/v1/incidents/${parseIncidentIdArgument(id!)}/feedback`, {
      says,
      cause,
      why,
    });
}

export async function listFeedback(io: CliIo): Promise<number> {
  const view = await readViewFromDaemonOrJournal(io, loadConfig(io), '/v1/feedback', (knowledge) =>
    feedbackView(knowledge, io.nowMs()),
  );
  const rows = view.feedback.flatMap(({ incidentId: id, says, personId, untilMs, effects }) => {
    const cells = [id, translated(feedbackButtonTexts[says]), personId, dateText(untilMs)];
    return (effects.length === 0 ? ['-'] : effects).map((effect) => [...cells, effect]);
  });
  const head = [phrase('INCIDENT'), phrase('FEEDBACK'), phrase('WHO'), phrase('UNTIL'), phrase('WHAT')];
  printResult(io, view, () => (rows.length === 0 ? t`no feedback` : tableTextWithSelectedColumns(io, head, rows)));
  return exitCodes.done;
}

export async function showCalibration(io: CliIo): Promise<number> {
  const view = await readViewFromDaemonOrJournal(io, loadConfig(io), '/v1/calibration', calibrationView);
  const name = { detector: t`detector`, cause: t`cause`, failure: t`prediction` };
  const gradeOf = ({ of, grade }: (typeof view.kinds)[number]) =>
    of !== 'detector' ? grade : grade === 'aftermath' ? t`after another incident` : '-';
  const kinds = tableText(
    [phrase('SOURCE OF CLAIM'), phrase('KIND'), phrase('CONFIDENCE'), phrase('CHANCE')],
    view.kinds.map((one) => [name[one.of], term(one.kind), gradeOf(one), calibratedProbabilityText(one)]),
  );
  const fifths = tableText(
    [phrase('SOURCE OF CLAIM'), phrase('QUINTILE'), phrase('CASES'), phrase('STATED'), phrase('OBSERVED')],
    view.fifths.map((one) => [name[one.of], one.fifth, one.cases, percentText(one.stated), percentText(one.came)]),
  );
  const held = view.fifths.length === 0 ? t`no predicted probability has a known outcome yet` : fifths;
  printResult(io, view, () => (view.kinds.length === 0 ? t`no incidents` : `${kinds}\n\n${held}`));
  return exitCodes.done;
}
