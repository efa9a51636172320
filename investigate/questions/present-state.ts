import { applicationsOfIncident } from '../../agent/knowledge/briefing/work-impacts.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type {
  AnswerSummary,
  DirectReply,
  InvestigationAnswer,
  InvestigationToolCall,
} from '../../model/investigation/investigation.ts';
import { inLanguage, t } from '../../model/messages/language.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import type { PresentState, QuestionFocus } from '../../views/answers/investigator.ts';
import { type Briefing, briefingOf, leadingIncidentId } from '../../views/briefing.ts';
import { stateAndWorkText } from '../../views/entities/columns.ts';
import { nextStepsForOpenIncident } from '../../views/query/next-steps.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { withOwnNames } from '../../views/situation/own-names.ts';
import { buildSituation } from '../../views/situation/situation.ts';
import type { SituationSources } from '../../views/situation/sources.ts';
import { incidentTitle } from '../../views/situation/titles.ts';
import { unmeasuredText } from '../../views/work/text.ts';
import type { QuestionSlots } from './slots.ts';

/*
 * What the screens show of the present, added to an answer after the model has been asked. A person who asks during an
 * outage gets the incident's summary even if the rules did not understand a word of the question.
 */

/** What only a running agent knows. */
type LiveViews = Pick<AgentApi, 'status'> & Partial<Pick<AgentApi, 'entities'>>;

interface Asked {
  readonly slots: QuestionSlots;
  readonly focus: QuestionFocus;
  readonly ruled: InvestigationAnswer;
  readonly direct: DirectReply | null;
  readonly looks: readonly InvestigationToolCall[];
}

export function presentStateOf(asked: Asked, context: QueryContext, live: LiveViews | null): PresentState {
  return inLanguage(asked.focus.language, () => {
    const { focus, ruled, direct, looks } = asked;
    const sources = { ...context, status: live?.status() ?? null };
    // A word such as "log" may have selected a tool that needs an entity, although the question names none.
    const lacksSubject = direct === null && focus.entity === null && focus.wants !== null && Boolean(looks[0]?.problem);
    if (!(direct ?? ruled).understood || lacksSubject) return insteadOfAnswer(sources);
    const ids = direct?.claims.flatMap(({ evidence }) => evidence) ?? [focus.incidentId];
    const incident = openListedIncidents(context.knowledge).find(({ id }) => id === ids[0]);
    if (direct !== null) return incident ? { summary: summaryOf(briefingOf(sources, incident)) } : {};
    if (focus.wants !== null) return {};
    return incident ? duringIncident(asked, incident, sources, live) : withoutIncident(asked, sources, live);
  });
}

export function withPresentState(answer: InvestigationAnswer, present: PresentState = {}): InvestigationAnswer {
  const { before, after, summary, nextSteps = [], isUnsure } = present;
  return {
    ...answer,
    answer: [before, answer.answer, after].filter(Boolean).join(' '),
    ...(summary && { summary }),
    nextSteps: [...nextSteps, ...answer.nextSteps],
    ...(isUnsure && answer.sure !== 'disputed' && { sure: 'unsure' }),
  };
}

function leadingIncidentOf(sources: SituationSources): Incident | undefined {
  const id = openListedIncidents(sources.knowledge).length > 0 ? leadingIncidentId(buildSituation(sources)) : undefined;
  return id && sources.knowledge.incidents.get(id);
}

function insteadOfAnswer(sources: SituationSources & QueryContext): PresentState {
  const incident = leadingIncidentOf(sources);
  if (!incident) return {};
  return {
    after: sanitizeText(t`An incident is open: ${incidentTitle(sources.knowledge, incident)}.`),
    summary: { ...summaryOf(briefingOf(sources, incident)), standsAlone: true },
    nextSteps: nextStepsForOpenIncident(sources, incident).slice(0, 2),
  };
}

function duringIncident(
  asked: Asked,
  incident: Incident,
  sources: SituationSources,
  live: LiveViews | null,
): PresentState {
  const { focus, ruled, slots } = asked;
  const isVague = focus.entity === null && focus.isLoose === true && slots.reference === null;
  const summary = { ...summaryOf(briefingOf(sources, incident)), ...(isVague && { standsAlone: true as const }) };
  const leadsWithSubject =
    focus.entity === null ||
    ruled.answer
      .split(/[;:.] /)[0]!
      .split(/[ ,]/)
      .includes(withOwnNames(focus.entity.id, incident.namePrefix));
  const before = leadsWithSubject ? null : subjectStateText(focus.entity!, live);
  return { summary, ...(before && { before }) };
}

/** An incident that is over does not explain what is asked in the present tense, and neither does silence. */
function withoutIncident({ focus, slots }: Asked, sources: SituationSources, live: LiveViews | null): PresentState {
  const { status, inventory } = sources;
  const isAboutPast = slots.reference !== null || slots.backMs !== null || pastTense.test(slots.text);
  if (isAboutPast || focus.namespace !== undefined) return {};
  const state = focus.entity ? subjectStateText(focus.entity, live) : status && unmeasuredText(status);
  // The fault of another workload of the same application may well be the answer.
  const other = leadingIncidentOf(sources);
  const neighbours = other ? applicationsOfIncident(status?.applications ?? [], inventory, other) : [];
  const isNear = other && neighbours.some(({ workloadIds }) => workloadIds.includes(focus.entity?.id ?? ''));
  const summary = isNear && { summary: summaryOf(briefingOf(sources, other)) };
  if (focus.incidentId !== null) {
    const calm = other === undefined && t`No incident is open.`;
    const sentences = focus.entity ? [state, calm] : [calm, state];
    return { before: [...sentences, t`Earlier:`].filter(Boolean).join(' '), isUnsure: true, ...summary };
  }
  // Work that nothing counts may have stopped unnoticed.
  const isBlind = focus.entity === null ? Boolean(state) : rowOf(focus.entity, live)?.work?.state === 'unknown';
  return {
    ...(state && { [focus.entity ? 'before' : 'after']: state }),
    ...(isBlind && { isUnsure: true }),
    ...summary,
  };
}

const pastTense = /\b(was|were|did|had|happened|caused|went|broke|failed|crashed|last)\b|[었았했였됐]/;

function rowOf({ kind, id }: EntityRef, live: LiveViews | null) {
  if (kind !== 'workload') return undefined;
  return live?.entities?.({ kind: 'workloads', ids: [id] })?.rows.find(({ key }) => key === entityKey({ kind, id }));
}

/** Such as `web: degraded; 21 of 42 requests good.` */
function subjectStateText(entity: EntityRef, live: LiveViews | null): string | null {
  const row = rowOf(entity, live);
  return row ? `${row.name}: ${stateAndWorkText(row)}.` : null;
}

/** The steps are left out, because an answer lists them with their commands. */
function summaryOf({ incidentId, rows }: Briefing): AnswerSummary {
  const lines = rows.flatMap(({ label, lines: own }) =>
    own.filter(({ kind }) => kind !== 'command').map(({ text }) => ({ label, text: sanitizeText(text) })),
  );
  return { incidentId, rows: lines };
}
