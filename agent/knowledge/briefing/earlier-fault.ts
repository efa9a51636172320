import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { earlierCureOf, earlierCureStatement } from '../earlier-cure.ts';
import type { Knowledge } from '../knowledge.ts';

/** A field of a chat message takes 300 characters, and a command is never cut. */
const stepsCharsMax = 180;

/** The earlier incident that an open one repeats, with its cure. The model's account of its cause may quote logs, and is left out. */
export function earlierFaultLines(knowledge: Knowledge, incident: Incident | undefined): Statement[] {
  const cure = incident?.resolvedAtMs === null ? earlierCureOf(knowledge, incident) : null;
  if (cure === null) return [];
  const { incidentId, steps, by } = cure;
  if (steps.join('; then ').length > stepsCharsMax)
    return [
      templated(
        phrase('it looks like {0}; see what ended it: {1}'),
        incidentId,
        `homeostat incident show ${incidentId}`,
      ),
    ];
  const line = earlierCureStatement({ ...cure, cause: null });
  return [by === 'written' ? templated(phrase('{0} (the model wrote that)'), line) : line];
}
