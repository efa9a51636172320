import { conditionLines, diagnosisConditions } from '../../model/conditions/condition-lines.ts';
import type { Diagnosis, RankedCause } from '../../model/incident.ts';
import { confidenceLevelText } from '../../model/incidents/confidence-level.ts';
import { t, term } from '../../model/messages/language.ts';
import type { Rendered } from '../../model/messages/render.ts';
import { entityDisplayName, formatPropertyOfEntity } from '../../model/text.ts';
import { calibratedProbabilityText, type IncidentProbabilities } from '../../views/feedback.ts';
import { type DetailBlock, type DetailBlockRow, detailBlockRow, labelledRow } from './blocks.ts';
import { styledSpan } from './text.ts';

/** The ranked causes with the evidence for and against each, and the data that was unavailable. */
export function diagnosisBlock(diagnosis: Rendered<Diagnosis> | null, chances: IncidentProbabilities): DetailBlock {
  if (diagnosis === null) return { title: t`DIAGNOSIS`, rows: [detailBlockRow(0, styledSpan(t`none yet`, 'dim'))] };
  const explanation = diagnosisConditions(diagnosis).slice(0, 1).flatMap(conditionLines);
  const rows = [
    ...explanation.map((line, index) => detailBlockRow(2, styledSpan(line, index === 0 ? 'strong' : 'plain'))),
    ...diagnosis.causes.flatMap((cause, index) => causeRows(cause, index + 1)),
  ];
  if (diagnosis.abstained !== null) rows.push(labelledRow(styledSpan(t`abstained: `, 'warn'), diagnosis.abstained));
  const { suspects = [] } = diagnosis;
  if (suspects.length > 0) rows.push(detailBlockRow(0, styledSpan(t`suspects, none of them confirmed:`, 'dim')));
  rows.push(...suspects.flatMap((suspect, index) => causeRows(suspect, index + 1)));
  rows.push(...diagnosis.notSeen.map((text) => labelledRow(styledSpan(t`not seen: `, 'dim'), styledSpan(text, 'dim'))));
  const chance = chances.cause?.probability == null ? '' : `, ${t`chance ${calibratedProbabilityText(chances.cause)}`}`;
  return { title: t`DIAGNOSIS by ${term(diagnosis.model)}` + chance, rows };
}

function causeRows(cause: Rendered<RankedCause>, rank: number): DetailBlockRow[] {
  return [
    detailBlockRow(
      3,
      styledSpan(`${rank}  `),
      styledSpan(
        formatPropertyOfEntity(term(cause.kind), entityDisplayName(cause.entity)),
        rank === 1 ? 'strong' : 'plain',
      ),
      styledSpan(` (${confidenceLevelText(cause.confidence)})`),
    ),
    ...cause.evidenceFor.map(({ id, text }) =>
      detailBlockRow(7, '   ', styledSpan('+ ', 'good'), styledSpan(`${text} [${id}]`)),
    ),
    ...cause.evidenceAgainst.map(({ id, text }) =>
      detailBlockRow(7, '   ', styledSpan('- ', 'warn'), styledSpan(`${text} [${id}]`)),
    ),
  ];
}
