import { conditionTitle } from '../../model/conditions/condition-lines.ts';
import { isSameEntity } from '../../model/entity.ts';
import { diagnosisConfidenceMin, type Incident, isBuiltInCause, type RankedCause } from '../../model/incident.ts';
import { causeTemplate } from '../../model/incidents/cause-title.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Knowledge } from './knowledge.ts';

type Diagnoses = Pick<Knowledge, 'diagnoses'>;

/** The cause that names an incident. A fault of its own entity keeps that place when a likelier one joins it. */
export function titleCauseOf({ diagnoses }: Diagnoses, { id, entity }: Incident): RankedCause | undefined {
  const causes = diagnoses.get(id)?.causes ?? [];
  // A queue only shows the symptoms, and an engine's finding explains what the rules see.
  if (entity.kind === 'queue' || causes[0]?.condition) return causes[0];
  return (
    causes.find((one) => one.confidence >= diagnosisConfidenceMin && isSameEntity(one.entity, entity)) ?? causes[0]
  );
}

/** The event stream delivers titles as text. In every language, that of a signal begins with the entity. */
function namesOnlySignal(incident: Incident, cause: RankedCause): boolean {
  const title = incident.title as Statement | string;
  if (typeof title !== 'string') return title.code === 'trouble';
  return !cause.condition && title.startsWith(`${incident.entity.id}: `);
}

/** The one title of an incident for people. A diagnosed cause replaces a title that only names a signal. */
export function incidentHeadline(knowledge: Diagnoses, incident: Incident): Statement {
  const { title } = incident;
  if (title.code === 'part-of' && typeof title.values.title !== 'string') {
    const own = incidentHeadline(knowledge, { ...incident, title: title.values.title });
    return statement('part-of', { ...title.values, title: own });
  }
  const cause = titleCauseOf(knowledge, incident);
  if (cause === undefined || (cause.suspected && !cause.condition?.program) || !namesOnlySignal(incident, cause))
    return incident.title;
  if (!isBuiltInCause(cause.kind)) return cause.condition ? conditionTitle(cause.condition) : incident.title;
  return statement('diagnosed-title', {
    template: causeTemplate(cause.kind, cause.evidenceAgainst),
    entity: cause.entity.id,
    trust: incident.trust === 'pushed' ? 'pushed' : null,
  });
}
