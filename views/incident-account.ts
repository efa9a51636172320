import { faultCauseOf } from '../agent/knowledge/briefing/cause.ts';
import { modelStepOf } from '../agent/knowledge/briefing/next-step.ts';
import { offeredRepairOf } from '../agent/knowledge/briefing/offers.ts';
import { inPlainWords } from '../agent/knowledge/briefing/plain-words.ts';
import { isRequestIncident } from '../agent/knowledge/incident-queries.ts';
import { titleCauseOf } from '../agent/knowledge/incident-title.ts';
import type { Incident } from '../model/incident.ts';
import { inOwnNames } from '../model/incidents/own-names.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { Statement } from '../model/statement.ts';
import { causesOf } from './situation/causes.ts';
import type { SituationSources } from './situation/sources.ts';
import { nextSteps } from './situation/steps.ts';
import { incidentTitle } from './situation/titles.ts';

/** An incident in three lines, as its page and its screens state them. They are in the reader's language, and escaped. */
export interface IncidentAccount {
  readonly title: string;
  /** It is marked if it is the model's, and says so if it is not known. */
  readonly cause: string;
  readonly causeBy: 'model' | 'rules' | null;
  /** For a resolved incident, what the model says must still be fixed at the source. Null if nothing is left to do. */
  readonly next: string | null;
}

export function incidentAccountOf(sources: SituationSources, incident: Incident): IncidentAccount {
  const { knowledge } = sources;
  const title = incidentTitle(knowledge, incident);
  if (isRequestIncident(incident)) return { title, cause: title, causeBy: 'rules', next: null };
  const shown = (line: Statement): string => renderForDisplay(inOwnNames(inPlainWords(line), incident.namePrefix));
  const isOpen = incident.resolvedAtMs === null;
  const decision = isOpen ? offeredRepairOf(knowledge, incident) : null;
  const { by, lines } = faultCauseOf(sources, { incident, decision, cause: titleCauseOf(knowledge, incident) });
  const account = { title, cause: shown(lines[0]!), causeBy: by };
  if (isOpen) {
    const steps = nextSteps(sources, [incident], causesOf(sources, [incident]));
    const step = steps.find(({ incidentId }) => incidentId === incident.id);
    return { ...account, next: step ? renderForDisplay(step.title) : null };
  }
  const fix = sources.modelWordsOf?.(incident.id)?.fix ? modelStepOf(sources, incident) : null;
  return { ...account, next: fix && shown(fix) };
}
