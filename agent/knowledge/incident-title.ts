import { changedSettingsOf } from '../../model/changes/change-lines.ts';
import type { DescribedChange } from '../../model/changes/recorded-change.ts';
import { conditionTitle } from '../../model/conditions/condition-lines.ts';
import { type IncidentId, isSameEntity } from '../../model/entity.ts';
import {
  causeTraits,
  type Diagnosis,
  diagnosisConfidenceMin,
  type Incident,
  isBuiltInCause,
  type RankedCause,
} from '../../model/incident.ts';
import { builtInCauseTitle } from '../../model/incidents/cause-title.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import type { Storm } from '../../model/incidents/storm.ts';
import { phrase } from '../../model/messages/language.ts';
import { hasTemplate, type Statement, statement, templated } from '../../model/statement.ts';
import { isSameCause } from './feedback-history.ts';
import type { Knowledge } from './knowledge-types.ts';
import { modelAnswerOf } from './model-answer.ts';
import { blamesChange, blamesOwnRepair, isRepairedElsewhere, namesOnlySymptom } from './unproven-causes.ts';

type Diagnoses = Pick<Knowledge, 'diagnoses'> &
  Partial<Pick<Knowledge, 'histories' | 'signals' | 'drafts' | 'incidents' | 'decisions' | 'changesMade' | 'contexts'>>;

/**
 * The one title of an incident for people: its impact, if one has been measured, and then its cause, if one is known. It no
 * longer changes once a repair or an operator has confirmed the cause.
 */
export function incidentHeadline(knowledge: Diagnoses, incident: Incident): Statement {
  const { title } = incident;
  if (title.code === 'part-of' && typeof title.values.title !== 'string') {
    const own = incidentHeadline(knowledge, { ...incident, title: title.values.title });
    return statement('part-of', { ...title.values, title: own });
  }
  if (incident.storm !== undefined) return stormHeadline(knowledge, incident, incident.storm);
  const { impactTitle } = knowledge.histories?.get(incident.id)?.confirmed ?? incident;
  const cause = namedCauseOf(knowledge, incident);
  if (!impactTitle) return causeHeadline(knowledge, incident);
  // Such a title names a signal, which is no cause.
  return cause === null || cause.code === 'trouble' ? impactTitle : statement('each', { all: [impactTitle, cause] });
}

/** Where the faults share only how they show, one of them says what that is. */
function stormHeadline(knowledge: Diagnoses, { title }: Incident, { shared: [trait], leadId }: Storm): Statement {
  const lead = trait?.kind === 'symptom' ? knowledge.incidents?.get(leadId) : undefined;
  return lead === undefined ? title : templated(phrase('{0}, such as: {1}'), title, causeHeadline(knowledge, lead));
}

/** The title without the impact: the cause, or the symptom while no cause is known. It holds still during a repair. */
export function causeHeadline(knowledge: Diagnoses, incident: Incident): Statement {
  if (incident.storm !== undefined) return stormHeadline(knowledge, incident, incident.storm);
  const cause = namedCauseOf(knowledge, incident);
  const symptom = inOwnNames(incident.title, incident.namePrefix);
  if (cause !== null)
    return isBlameByModel(cause) && !incident.impactTitle ? statement('each', { all: [symptom, cause] }) : cause;
  const isDiagnosed =
    modelAnswerOf(knowledge, incident.id) === null && namesOnlySymptom(titleCauseOf(knowledge, incident));
  return isDiagnosed ? titleByRules(knowledge, incident) : symptom;
}

const modelBlames = { culprit: phrase('the model blames {0}'), change: phrase('the model blames a change of {0}') };

const isBlameByModel = (title: Statement): boolean =>
  Object.values(modelBlames).some((template) => hasTemplate(title, template));

/** Records of earlier releases have no title of the cause. */
const titleByRules = ({ diagnoses }: Diagnoses, incident: Incident): Statement =>
  incident.causeTitle ?? diagnosedTitle(incident, diagnoses.get(incident.id));

/**
 * The cause as a title names it; null if none is known. A title reaches every reader, so it holds none of the model's words. What
 * an engine or a program reports of the model's culprit says more than its name.
 */
export function namedCauseOf(knowledge: Diagnoses, incident: Incident): Statement | null {
  const { confirmed, attempt } = knowledge.histories?.get(incident.id) ?? {};
  if (confirmed) return confirmed.title;
  const cause = titleCauseOf(knowledge, incident);
  const answer = modelAnswerOf(knowledge, incident.id);
  if (answer !== null) {
    const { culprit, changeId, advice } = answer;
    if (culprit === undefined) return null;
    const isReported = cause?.condition !== undefined || cause?.kind === 'instance-crash';
    if (isReported && !namesOnlySymptom(cause) && isSameEntity(cause.entity, culprit))
      return titleByRules(knowledge, incident);
    const isChange = changeId !== undefined || advice?.choices[0]?.action === 'undo';
    return inOwnNames(templated(modelBlames[isChange ? 'change' : 'culprit'], culprit.id), incident.namePrefix);
  }
  if (attempt) return attempt.title;
  const isUnproven =
    (cause !== undefined && namesOnlySymptom(cause)) ||
    blamesOwnRepair(knowledge, incident, cause) ||
    isRepairedElsewhere(knowledge, incident, cause);
  return isUnproven ? null : titleByRules(knowledge, incident);
}

/** The diagnosis that reports show: the confirmed one, or else the latest. The planner always reads the latest. */
export const recordedDiagnosisOf = ({ diagnoses, histories }: Diagnoses, id: IncidentId): Diagnosis | undefined =>
  histories?.get(id)?.confirmed?.diagnosis ?? diagnoses.get(id);

/** The cause that pages and screens explain. It is the confirmed one, unless a further fault keeps the incident open. */
export function titleCauseOf(knowledge: Diagnoses, incident: Incident): RankedCause | undefined {
  const latest = leadingCauseOf(incident, knowledge.diagnoses.get(incident.id));
  const confirmed = knowledge.histories?.get(incident.id)?.confirmed?.diagnosis.causes[0];
  if (confirmed === undefined || latest === undefined) return confirmed ?? latest;
  const isRaised = latest.evidenceFor.some(({ signalId }) => signalId !== null && knowledge.signals?.has(signalId));
  const isPresentFault = isRaised && (!latest.suspected || isSameCause(latest, confirmed));
  return incident.resolvedAtMs === null && isPresentFault ? latest : confirmed;
}

/** A fault of the incident's own entity keeps the first place when a likelier one joins it. */
function leadingCauseOf({ entity }: Incident, diagnosis: Diagnosis | null | undefined): RankedCause | undefined {
  const causes = diagnosis?.causes ?? [];
  // A queue only shows the symptoms, and an engine's finding explains what the rules see.
  if (entity.kind === 'queue' || causes[0]?.condition) return causes[0];
  // A condition further down, such as a failing probe, is only how the leading cause shows at this entity.
  const isOwnFault = (cause: RankedCause) =>
    isBuiltInCause(cause.kind) && cause.confidence >= diagnosisConfidenceMin && isSameEntity(cause.entity, entity);
  return causes.find(isOwnFault) ?? causes[0];
}

/** Whether the incident's own title says less than the cause: it names a signal, or a condition that no longer leads. */
function saysLessThan(incident: Incident, cause: RankedCause): boolean {
  const title = incident.title as Statement | string;
  // The event stream delivers titles as text. In every language, that of a signal begins with the entity.
  if (typeof title === 'string') return !cause.condition && title.startsWith(`${incident.entity.id}: `);
  return title.code === 'trouble' || (title.code === 'condition-title' && cause.condition === undefined);
}

/**
 * Names the diagnosed cause, where the incident's own title names only a symptom.
 * @param blamed the recorded changes on which the incident is blamed, the likeliest first
 */
export function diagnosedTitle(
  incident: Incident,
  diagnosis: Diagnosis | null | undefined,
  blamed: readonly DescribedChange[] = [],
): Statement {
  const cause = leadingCauseOf(incident, diagnosis);
  const named = (title: Statement) => inOwnNames(title, incident.namePrefix);
  if (cause === undefined || (cause.suspected && !cause.condition?.program) || !saysLessThan(incident, cause))
    return named(incident.title);
  if (!isBuiltInCause(cause.kind)) return named(cause.condition ? conditionTitle(cause.condition) : incident.title);
  const changes = blamed.slice(0, 1).filter(({ entity }) => isSameEntity(entity, cause.entity));
  if (blamesChange(cause) && changes.length > 0 && incident.trust !== 'pushed') return changeTitleOf(incident, changes);
  return named(builtInCauseTitle(cause.kind, cause.entity.id, cause, incident.trust === 'pushed' ? 'pushed' : null));
}

/** A title has room for this many names of settings. */
const settingsMax = 2;

/** Names the changed settings, such as `DATABASE_URL`. A new image, or a change of many settings, is called a deploy. */
export function changeTitleOf({ namePrefix }: Incident, changes: readonly DescribedChange[]): Statement {
  const { id } = changes[0]!.entity;
  const settings = changedSettingsOf(changes);
  const isDeploy =
    settings.length === 0 || settings.length > settingsMax || settings.some((name) => /^image$/i.test(name));
  const title =
    changes[0]!.verb === 'deleted'
      ? templated(phrase('{0} was deleted'), id)
      : isDeploy
        ? statement('diagnosed-title', { template: causeTraits['bad-deploy'].title, entity: id, trust: null })
        : templated(phrase('A change of {0} in {1} went wrong'), settings.join(', '), id);
  return inOwnNames(title, namePrefix);
}
