import type { IncidentId } from '../model/entity.ts';
import type { Diagnosis, Evidence, RankedCause } from '../model/incident.ts';
import { t } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { Knowledge } from '../views/agent-api.ts';
import { incidentProbabilities, incidentProbabilityLines } from '../views/feedback.ts';
import { datedDiagnosis, recordedDiagnosisOf } from '../views/incident.ts';
import type { ChatMessageField } from './message.ts';

/** The evidence for and against the leading cause. */
export function diagnosisFacts(knowledge: Knowledge, incidentId: IncidentId, nowMs: number): ChatMessageField[] {
  const diagnosis = datedDiagnosis({ knowledge, nowMs }, recordedDiagnosisOf(knowledge, incidentId));
  return [...evidenceFacts(diagnosis?.causes[0], diagnosis?.notSeen ?? []), ...confidenceFacts(knowledge, incidentId)];
}

/** The "Confidence" line of an incident's chat message. Empty if no probability is known yet. */
function confidenceFacts(knowledge: Knowledge, incidentId: IncidentId): ChatMessageField[] {
  const chances = incidentProbabilities(knowledge, incidentId);
  if ((chances.real?.probability ?? chances.cause?.probability) == null) return [];
  return [{ label: t`Confidence`, value: [incidentProbabilityLines(chances).join('; ')] }];
}

const evidenceShown = 2;

function evidenceFacts(cause: RankedCause | undefined, notSeen: Diagnosis['notSeen']): ChatMessageField[] {
  const fact = (label: string, texts: readonly string[]): ChatMessageField[] => {
    const more = texts.length > evidenceShown ? t`; ${texts.length - evidenceShown} more` : '';
    const shown = texts.slice(0, evidenceShown).map((text) => escapeForDisplay(text, 200));
    return texts.length === 0 ? [] : [{ label, value: [`${shown.join('; ')}${more}`] }];
  };
  const marked = (evidence: readonly Evidence[]) => evidence.map(({ id, text }) => `${renderStatement(text)} [${id}]`);
  return [
    ...fact(t`For`, marked(cause?.evidenceFor ?? [])),
    ...fact(t`Against`, marked(cause?.evidenceAgainst ?? [])),
    ...fact(t`Not seen`, notSeen.map(renderStatement)),
  ];
}
