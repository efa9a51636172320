import { recentStops } from '../../agent/knowledge/briefing/changes.ts';
import { incidentEntities } from '../../agent/knowledge/incident-entities.ts';
import { isIncidentStillUnhealthy, openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import { titleCauseOf } from '../../agent/knowledge/incident-title.ts';
import { type Condition, formatEngineObjectRef } from '../../model/conditions/condition.ts';
import { entityKey } from '../../model/entity.ts';
import { diagnosisConfidenceMin, type Incident } from '../../model/incident.ts';
import type {
  CitedSentence,
  InvestigationAnswer,
  InvestigationCause,
  InvestigationToolCall,
  SuggestedNextStep,
} from '../../model/investigation/investigation.ts';
import { investigationTools, type ToolName } from '../../model/investigation/investigation-tools.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { inLanguage, t, translated } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { QuestionFocus } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { conditionFixSteps, nextStepsForOpenIncident } from '../../views/query/next-steps.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { incidentCauseText, relatedIncidents } from '../../views/query/related-incidents.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { incidentCause, incidentLocationKey } from '../../views/query/similar-incidents.ts';
import { proximityToQueriedEntity } from '../../views/query/tool-scope.ts';
import { withOwnNames } from '../../views/situation/own-names.ts';
import { engineProblemsWithoutSignal } from '../tools/record-tools.ts';
import { hasQuotedText, unknownNameText } from '../tools/run-tool.ts';
import { mentionsErrorOrWarning } from '../tools/text-tools.ts';
import { listText } from './direct/query.ts';

/** From this confidence in the leading cause, the rules' answer needs no language model. */
const sureConfidence = 0.85;

/*
 * The rule-based investigator. It needs no LLM: it calls the same tools in a fixed order and reports their results
 * verbatim.
 */

/** Age at which an inventory snapshot counts as stale, ms. */
const freshMs = 5 * 60_000;
/** Maximum results from each tool that go into an answer. Tools that are not listed contribute two. */
const factsPerToolMax: Readonly<Partial<Record<ToolName, number>>> = {
  incidents: 7,
  inventory: 5,
  series: 4,
  runbooks: 1,
  logs: 3,
  engine: 4,
};

/** Delay before an automatic LLM investigation, ms. By then most unexplained incidents have a cause or are resolved. */
const investigationDelayMs = 2 * 60_000;

/**
 * Whether an incident justifies an automatic LLM investigation. Incidents from pushed telemetry never do, since the
 * sender could use up the token budget.
 */
export function needsLlmInvestigation({ knowledge, nowMs }: QueryContext, incident: Incident): boolean {
  const { resolvedAtMs, trust, waitsFor, openedAtMs } = incident;
  if (resolvedAtMs !== null || trust === 'pushed' || waitsFor != null || nowMs - openedAtMs < investigationDelayMs)
    return false;
  return (
    isIncidentStillUnhealthy(knowledge, incident) &&
    (incidentCause(knowledge, incident)?.confidence ?? 0) < diagnosisConfidenceMin
  );
}

export function hasFreshInventory({ inventory, nowMs }: QueryContext): boolean {
  return Object.values(inventory?.observedAtMs ?? {}).some((atMs) => nowMs - atMs < freshMs);
}

function incidentOf({ knowledge }: QueryContext, { incidentId }: QuestionFocus): Incident | null {
  return incidentId === null ? null : (knowledge.incidents.get(incidentId) ?? null);
}

export function plannedToolCalls(context: QueryContext, focus: QuestionFocus): ToolCall[] {
  if (focus.unclear !== null) return [];
  if (focus.namespace !== undefined && focus.incidentId === null)
    return [{ tool: focus.wants ?? 'inventory', search: `${focus.namespace}/` }];
  const incident = incidentOf(context, focus);
  const cause = incident && incidentCause(context.knowledge, incident);
  const culprit = cause?.entity ?? incident?.entity ?? focus.entity;
  const asked = focus.entity === null ? {} : { entity: entityKey(focus.entity) };
  const callOf = (tool: ToolName): ToolCall => {
    if (tool === 'runbooks')
      return {
        tool,
        search: [cause?.kind.replaceAll('-', ' '), culprit && incidentLocationKey(culprit)].join(' ').trim(),
      };
    // Query the incidents tool by entity instead of by incident id, so that it also lists the other related incidents.
    if (
      tool === 'incidents' &&
      focus.namespace === undefined &&
      relatedIncidents({ ...context, ...focus })[0] === incident
    )
      return { tool, ...asked };
    if (tool === 'anomalies' && focus.entity !== null) return { tool, ...asked };
    if (incident !== null && investigationTools[tool].takes.includes('incident'))
      return { tool, incident: incident.id };
    return culprit === null ? { tool } : { tool, entity: entityKey(culprit) };
  };
  return toolsFor(focus, incident).map(callOf);
}

function toolsFor({ wants, entity }: QuestionFocus, incident: Incident | null): ToolName[] {
  if (wants !== null) return [wants];
  if (incident === null && entity === null) return ['inventory', 'anomalies', 'changes', 'forecasts'];
  if (incident === null) return ['inventory', 'anomalies', 'engine', 'logs', 'series', 'changes', 'forecasts'];
  if (incident.resolvedAtMs !== null) return ['incidents', 'changes', 'journal', 'similar'];
  return ['incidents', 'anomalies', 'changes', 'map', 'forecasts', 'journal', 'similar', 'logs', 'engine', 'runbooks'];
}

export function ruleBasedAnswer(
  context: QueryContext,
  focus: QuestionFocus,
  toolResults: readonly InvestigationToolCall[],
): InvestigationAnswer {
  return inLanguage(focus.language, () => answerOf(context, focus, toolResults));
}

function answerOf(
  context: QueryContext,
  focus: QuestionFocus,
  toolResults: readonly InvestigationToolCall[],
): InvestigationAnswer {
  const { language } = focus;
  const incident = focus.wants === null ? incidentOf(context, focus) : null;
  const causes = incident === null ? [] : causesOf(context, incident);
  const condition = (incident && incidentCause(context.knowledge, incident))?.condition;
  const early = incident === null ? earlyCondition(context, focus) : undefined;
  const isFresh = hasFreshInventory(context);
  const isAnswered = isFresh && toolResults.some(({ problem }) => problem === null);
  const confidence =
    incident === null
      ? Math.min(Number(isAnswered), early?.confidence ?? (hasErrors(focus, toolResults) ? diagnosisConfidenceMin : 1))
      : (causes[0]?.confidence ?? 0);
  const notSeen = (incident && context.knowledge.diagnoses.get(incident.id)?.notSeen) ?? [];
  const staleDataSteps: SuggestedNextStep[] = isFresh
    ? []
    : [{ text: words.seeSources(), command: 'homeostat doctor' }];
  return {
    id: null,
    language,
    understood: focus.unclear === null,
    answer: sanitizeText((isFresh ? '' : words.notReporting()) + headline(context, focus, toolResults)),
    claims: claimsOf(focus, toolResults, condition ? 'incidents' : early && 'anomalies'),
    foundNothing: incident === null ? [] : emptyHistoriesOf(context, incident, toolResults),
    causes,
    sure: certaintyOf(confidence, focus, incident === null || affectsSubject(context, focus, incident)),
    wouldSettle: notSeen.slice(0, 3).map((what) => sanitizeText(renderStatement(what))),
    nextSteps: [
      ...staleDataSteps,
      ...(early ? conditionFixSteps(early) : []),
      ...(incident === null ? [] : stepsOf(context, incident)),
    ],
    isRestricted: hasQuotedText(toolResults),
    dropped: [],
    model: null,
    tokens: 0,
    cost: 0,
  };
}

/** The stop of an instance is a change for the reader, although the history of changes does not list it. */
function emptyHistoriesOf(
  context: QueryContext,
  incident: Incident,
  toolResults: readonly InvestigationToolCall[],
): ToolName[] {
  const stops = recentStops(context, incident, titleCauseOf(context.knowledge, incident), []);
  const names: ToolName[] = stops.length > 0 ? ['similar'] : ['changes', 'similar'];
  return names.filter((name) => toolResults.some(({ tool, facts }) => tool === name && facts.length === 0));
}

/** The confidence is in a diagnosis, which may not be what the question is about. */
function certaintyOf(
  confidence: number,
  { unmatched, isLoose, wants }: QuestionFocus,
  isAboutSubject: boolean,
): InvestigationAnswer['sure'] {
  if (unmatched !== undefined || confidence < diagnosisConfidenceMin) return 'unsure';
  return confidence >= sureConfidence && isAboutSubject && !(isLoose && wants === null) ? 'sure' : 'likely';
}

/** False if the incident concerns only a neighbour of the entity in the question. */
function affectsSubject(context: QueryContext, { entity }: QuestionFocus, incident: Incident): boolean {
  const near = proximityToQueriedEntity({ ...context, entity });
  const signalled = [...context.knowledge.signals.values()].map((signal) => signal.entity);
  return [...incidentEntities(context.knowledge, incident), ...signalled].some((other) => near(other) === 'here');
}

/** A problem that an engine reports for the entity in the question, but that has not opened an incident yet. */
function earlyCondition(context: QueryContext, { entity, wants }: QuestionFocus): Condition | undefined {
  return entity === null || wants !== null ? undefined : engineProblemsWithoutSignal({ ...context, entity })[0];
}

/**
 * Whether the fetched logs or engine events contain errors or warnings. If so, the answer must not say that all is
 * well.
 */
function hasErrors({ wants }: QuestionFocus, toolResults: readonly InvestigationToolCall[]): boolean {
  const quoted = toolResults.filter(({ tool }) => tool === 'logs' || tool === 'engine').flatMap(({ facts }) => facts);
  return wants === null && quoted.some(({ text }) => mentionsErrorOrWarning(text));
}

function stepsOf(context: QueryContext, incident: Incident): SuggestedNextStep[] {
  if (incident.resolvedAtMs === null) return nextStepsForOpenIncident(context, incident);
  return [{ text: words.writeReport(), command: `homeostat report ${incident.id} --out story.html` }];
}

function causesOf({ knowledge }: QueryContext, incident: Incident): InvestigationCause[] {
  const first = incidentCause(knowledge, incident);
  if (first === null) return [];
  const others = knowledge.diagnoses.get(incident.id)?.causes.filter(({ kind }) => kind !== first.kind) ?? [];
  return [first, ...others].map(({ kind, entity, confidence }) => ({
    kind,
    entity: sanitizeText(entity.id),
    confidence,
    by: 'rules',
  }));
}

/**
 * Turns tool results into the answer's sentences, keeping only the first few from each tool.
 * @param explains the tool whose result explains the problem; its result is kept in full
 */
function claimsOf(
  { wants }: QuestionFocus,
  toolResults: readonly InvestigationToolCall[],
  explains: ToolName | undefined,
): CitedSentence[] {
  const claims: CitedSentence[] = [];
  for (const { tool, facts } of toolResults) {
    const newFacts = facts.filter(({ text }) => !claims.some((claim) => claim.text === text));
    const shown = wants !== null || tool === explains ? newFacts : newFacts.slice(0, factsPerToolMax[tool] ?? 2);
    claims.push(
      ...shown.map(({ id, text }) => ({
        text,
        evidence: [id],
        from: tool,
        hearsay: investigationTools[tool].quotes === true,
      })),
    );
  }
  return claims;
}

/** The answer's first line. It never quotes logs, so every user may read it. */
function headline(context: QueryContext, focus: QuestionFocus, toolResults: readonly InvestigationToolCall[]): string {
  const { knowledge, nowMs } = context;
  const { unclear, wants, entity } = focus;
  if (unclear !== null)
    return unclear.candidates.length > 0
      ? words.ambiguous(unclear.candidates.join(', '))
      : unknownNameText(context, unclear.name);
  if (wants !== null) {
    const { problem, facts, leftOut, about } = toolResults[0]!;
    if (facts.length === 1 && !investigationTools[wants].quotes) return facts[0]!.text;
    if (wants === 'map' && facts.length > 0)
      return facts
        .slice(0, 4)
        .map(({ text }) => text)
        .join('; ');
    if (wants === 'logs' && facts.length > 0) return logsHeadline(toolResults[0]!);
    const heading = `${translated(words.headings[wants])}${about === '' ? '' : ` (${about})`}`;
    return problem ?? (facts.length === 0 ? words.nothingIn(heading) : words.found(heading, facts.length + leftOut));
  }
  const incident = incidentOf(context, focus);
  if (incident === null) {
    const early = earlyCondition(context, focus);
    if (early !== undefined)
      return words.notYetIncident(formatEngineObjectRef(early.object), renderStatement(early.summary));
    const allHealthyText = words.noOpenIncident(
      entity?.id ?? focus.namespace ?? null,
      openListedIncidents(knowledge).length,
    );
    return hasErrors(focus, toolResults) ? `${allHealthyText} ${words.errorsQuoted()}` : allHealthyText;
  }
  const causeOf = (one: Incident) => withOwnNames(incidentCauseText({ knowledge }, one), one.namePrefix);
  const cause = causeOf(incident);
  const doubt = focus.unmatched ? `${t`I cannot tell whether this concerns ${focus.unmatched}:`} ` : '';
  const culprit = incidentCause(knowledge, incident)?.entity;
  const isBystander = entity?.kind === 'instance' && culprit?.kind === 'instance' && culprit.id !== entity.id;
  const elsewhere = isBystander ? `${t`The likely cause is outside ${entity.id}:`} ` : '';
  const lead =
    entity === null || affectsSubject(context, focus, incident) ? doubt + elsewhere : words.onlyNear(entity.id);
  if (incident.resolvedAtMs !== null) return lead + words.resolved(cause, nowMs - incident.resolvedAtMs);
  // The headline goes to the model, so it names only incidents that the incidents tool lists too.
  const related = entity === null && focus.namespace === undefined ? relatedIncidents({ ...context, entity }) : [];
  const others = (related[0] === incident ? related : []).map(causeOf).filter((one) => one !== cause);
  const also = others.length === 0 ? '' : ` ${t`Other open incidents: ${listText(others, '; ', 3)}.`}`;
  return lead + words.ongoing(cause, nowMs - incidentStartMs(knowledge, incident)) + also;
}

function logsHeadline({ facts }: InvestigationToolCall): string {
  const errors = facts.filter(({ text }) => mentionsErrorOrWarning(text)).length;
  const whose = [...new Set(facts.map(({ id }) => id.replace(/^log:[^/]*\//, '')))].join(', ');
  return errors === 0
    ? t`The recent log lines of ${whose} show no error or warning.`
    : t`The recent log lines of ${whose} show errors or warnings: ${errors} of the ${facts.length} below.`;
}
