import { affectedLines } from '../agent/knowledge/briefing/affected.ts';
import { type BriefingQuestion, briefIncident, impactsMax } from '../agent/knowledge/briefing/briefing.ts';
import { restartCaveatOf } from '../agent/knowledge/briefing/changes.ts';
import { modelRiskLines } from '../agent/knowledge/briefing/model-lines.ts';
import { isAdvice } from '../agent/knowledge/briefing/next-step.ts';
import { offeredRepairOf } from '../agent/knowledge/briefing/offers.ts';
import { inOwnersNames } from '../agent/knowledge/briefing/summary.ts';
import { applicationsOfIncident } from '../agent/knowledge/briefing/work-impacts.ts';
import { titleCauseOf } from '../agent/knowledge/incident-title.ts';
import { modelAnswerOf } from '../agent/knowledge/model-answer.ts';
import { fixStatements } from '../model/conditions/condition-lines.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Incident, RankedCause } from '../model/incident.ts';
import { phrase, t } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { type Statement, templated, verbatimStatement } from '../model/statement.ts';
import type { NewLogLine } from './new-log-lines.ts';
import { causeText } from './short-descriptions.ts';
import { causesOf, currentReasons, faultKey } from './situation/causes.ts';
import { chartOf } from './situation/chart.ts';
import { impactsOfIncident, inApplicationOf, raisedSignalsOf } from './situation/impacts.ts';
import { sharedNamePrefix, withOwnNames } from './situation/own-names.ts';
import type { SituationSources } from './situation/sources.ts';
import { nextSteps, startByOthersText } from './situation/steps.ts';
import { impactText } from './situation/text.ts';
import { someNames } from './situation/titles.ts';
import type { NextStep, Situation, SituationChart, SituationImpact } from './situation/types.ts';

/** The first screen of an incident in every front end. All texts are in the reader's language, and escaped. */
export interface Briefing {
  readonly incidentId: IncidentId;
  /** Who is hurt, the cause, what changed, the best evidence, and what to do; always these five, in this order. */
  readonly rows: readonly BriefingRow[];
  /** Belongs to the evidence. */
  readonly chart: SituationChart | null;
  /** They end the last row. Each front end gives them its own buttons, keys or commands. */
  readonly steps: readonly NextStep[];
  /** In an overview, the positions of the situation's impacts that it states. */
  readonly impactIndexes?: readonly number[];
}

export interface BriefingRow {
  readonly key: BriefingQuestion;
  readonly label: string;
  /** A `quote` is a log line or a line of a diff. A `command` must be neither wrapped nor cut. */
  readonly lines: readonly { readonly kind: 'text' | 'quote' | 'command'; readonly text: string }[];
}

interface BriefingParts {
  /** Only those that every reader of this briefing may see. */
  readonly logLines?: readonly NewLogLine[] | undefined;
  /** By default, the incident's own. */
  readonly impacts?: readonly SituationImpact[];
  readonly steps?: readonly NextStep[];
}

const evidenceMax = 2;

export function briefingOf(sources: SituationSources, incident: Incident, parts: BriefingParts = {}): Briefing {
  const { id, resolvedAtMs } = incident;
  const isOpen = resolvedAtMs === null;
  const causes = causesOf(sources, [incident]);
  const {
    logLines = [],
    impacts = isOpen ? impactsOfIncident(sources, incident) : [],
    steps = isOpen ? nextSteps(sources, [incident], causes).filter(({ incidentId }) => incidentId === id) : [],
  } = parts;
  const cause = titleCauseOf(sources.knowledge, incident);
  const shown = impacts.slice(0, impactsMax);
  const started = isOpen ? null : startByOthersText(sources, incident);
  const done = started ? [verbatimStatement(started)] : [];
  const answers = briefIncident(sources, incident, {
    impacts: shown.map((impact) => verbatimStatement(impactText(impact))),
    impactedIds: shown.map(({ entity }) => entity.id),
    applications: applicationsOfIncident(sources.status?.applications ?? [], sources.inventory, incident),
    next: isOpen ? adviceBeside(sources, steps, incident, cause) : done,
    evidenceMax,
    cause,
    decision: isOpen ? offeredRepairOf(sources.knowledge, incident) : null,
    currentFigures: (signalId) => currentReasons(sources, signalId)?.map((text) => verbatimStatement(text)),
  });
  const isByModel = modelAnswerOf(sources.knowledge, id) !== null;
  const others = (isByModel ? [] : causes).filter(
    ({ kind, entity }) => cause && faultKey({ kind, entity }) !== faultKey(cause),
  );
  const stepCommands = steps.flatMap(({ commands }) => commands.map(({ cli }) => cli));
  const namePrefix = sharedNamePrefix(sources);
  const rows = answers.map(({ key, label, lines: statements }): BriefingRow => {
    const lines = statements
      .map((line) => lineOf(inOwnersNames(line, { namePrefix })))
      .filter(({ kind, text }) => kind !== 'command' || !stepCommands.includes(text));
    if (key === 'where' && others.length > 0)
      lines.push({ kind: 'text', text: `${t`Also`}: ${someNames(others.map(({ title }) => title))}` });
    return {
      key,
      label: renderStatement(label),
      lines: key === 'evidence' && !isByModel ? withQuote(lines, cause, logLines, namePrefix) : lines,
    };
  });
  const chart = impacts.find((impact) => impact.chart)?.chart ?? (isOpen ? signalChart(sources, incident) : null);
  return renderForDisplay<Briefing>({ incidentId: id, rows, chart, steps });
}

export function leadingIncidentId({ causes, steps }: Situation): IncidentId | undefined {
  const faults = causes.flatMap(({ incidentIds }) => incidentIds);
  return steps.find(({ incidentId }) => faults.includes(incidentId))?.incidentId ?? faults[0];
}

/** The briefing that leads an overview: that of the step which helps most, with all impact on its application. */
export function leadingBriefing(
  sources: SituationSources,
  situation: Situation,
  logLinesOf?: (id: IncidentId) => readonly NewLogLine[] | undefined,
): Briefing | null {
  const id = leadingIncidentId(situation);
  const incident = id && sources.knowledge.incidents.get(id);
  if (!incident) return null;
  const impacts = situation.impacts.filter(inApplicationOf(sources, incident));
  const own = situation.steps.filter(({ incidentId }) => incidentId === id);
  const briefing = briefingOf(sources, incident, { impacts, steps: own, logLines: logLinesOf?.(incident.id) });
  // One line counts the workloads of a storm, so their impacts are not listed again below the briefing.
  const affected = affectedLines(incident, impactsMax).map(lineOf);
  const countedIds = new Set(affected.length > 0 ? incident.workloadIds : []);
  const stated = impacts.filter(({ entity }, index) => index < impactsMax || countedIds.has(entity.id));
  return {
    ...briefing,
    rows: briefing.rows.map((row) =>
      row.key === 'impact' ? { ...row, lines: [...row.lines, ...renderForDisplay(affected)] } : row,
    ),
    impactIndexes: stated.map((impact) => situation.impacts.indexOf(impact)),
  };
}

/** On a small screen, what to do comes directly after what is broken and why, and the evidence follows. */
export function withActionAfterCause(briefing: Briefing): Briefing {
  const rank = ({ key }: BriefingRow) => (key === 'impact' || key === 'where' ? 0 : key === 'next' ? 1 : 2);
  return { ...briefing, rows: briefing.rows.toSorted((a, b) => rank(a) - rank(b)) };
}

/** For a screen whose headline states an impact with its extent, which the first row then need not repeat. */
export function withoutHeadline(briefing: Briefing, { impacts, headline }: Situation): Briefing {
  const stated =
    briefing.impactIndexes?.slice(0, impactsMax).findIndex((index) => impacts[index]?.title === headline) ?? -1;
  const rest = (row: BriefingRow) => ({ ...row, lines: row.lines.filter((_, index) => index !== stated) });
  return { ...briefing, rows: briefing.rows.map((row) => (row.key === 'impact' ? rest(row) : row)) };
}

/** What a leading briefing leaves unsaid. */
export function restOfSituation(situation: Situation, briefing: Briefing | null | undefined): Situation {
  if (!briefing) return situation;
  const isOther = ({ incidentId }: { readonly incidentId: IncidentId }) => incidentId !== briefing.incidentId;
  const { impacts, causes, steps } = situation;
  return {
    ...situation,
    impacts: impacts.filter((_, index) => !(briefing.impactIndexes?.includes(index) ?? index < impactsMax)),
    causes: causes.filter(isOther),
    steps: steps.filter(isOther),
  };
}

function lineOf(line: Statement): BriefingRow['lines'][number] {
  const kind = line.code === 'fix-command' ? 'command' : line.code === 'field-change' ? 'quote' : 'text';
  return { kind, text: renderStatement(line).trim() };
}

/** Adds the most telling log line, unless the evidence quotes it already. */
function withQuote(
  evidence: BriefingRow['lines'],
  cause: RankedCause | undefined,
  logLines: readonly NewLogLine[],
  namePrefix: string | undefined,
): BriefingRow['lines'] {
  // A finding begins with the title or the name that the row above gives.
  const prefix = cause
    ? `${withOwnNames(cause.condition?.program ? causeText(cause) : cause.entity.id, namePrefix)}: `
    : '';
  const lines = evidence
    .map(({ kind, text }) => ({
      kind,
      text: text.startsWith(prefix) ? text.slice(prefix.length) : text,
    }))
    .filter(({ text }, index, all) => all.findIndex((line) => line.text === text) === index);
  const ofCulprit = logLines.filter(({ entity }) => entity.includes(cause?.entity.id ?? ''));
  const best = [...ofCulprit, ...logLines].find(({ isError }) => isError) ?? ofCulprit[0];
  if (best === undefined || lines.some(({ text }) => text.includes(best.text.slice(-40)))) return lines;
  return [...lines, { kind: 'quote', text: `${withOwnNames(best.entity, namePrefix)} > ${best.text}` }];
}

/** Warns where the first offer only restarts a workload whose blamed change is still in effect. */
function restartCaveat({ knowledge }: SituationSources, [first]: readonly NextStep[]): Statement[] {
  const plan = first?.needsYou && first.decisionId && knowledge.decisions.get(first.decisionId)?.plan;
  return plan ? restartCaveatOf(knowledge, plan) : [];
}

/** A warning, and a finding's own fix where the agent can only guess or is blocked. A manual step states the fix itself. */
function adviceBeside(
  sources: SituationSources,
  steps: readonly NextStep[],
  { id, waitsFor }: Incident,
  cause: RankedCause | undefined,
): Statement[] {
  const { knowledge, modelWordsOf } = sources;
  if (waitsFor && steps.length === 0)
    return [templated(phrase('repair {0} first; this incident waits for it'), waitsFor)];
  const { fix, runbook } = cause?.condition ?? {};
  const answer = modelAnswerOf(knowledge, id);
  if (answer)
    return [...modelRiskLines(answer, modelWordsOf?.(id) ?? null), ...fixStatements({ ...(runbook && { runbook }) })];
  const brief = fix && isAdvice(fix.text) && { text: fix.text, ...(fix.command && { command: fix.command }) };
  const isStuck = steps.every(({ state, decisionId }) => {
    const plan = decisionId && knowledge.decisions.get(decisionId)?.plan;
    if (!plan) return state === 'waiting';
    return state === 'blocked' || (state === 'approval' && plan.move && !plan.undoes);
  });
  return [
    ...restartCaveat(sources, steps),
    ...fixStatements({ ...(isStuck && brief && { fix: brief }), ...(runbook && { runbook }) }),
  ];
}

/** The series of the incident's first signal that has one. */
export function signalChart(sources: SituationSources, incident: Incident): SituationChart | null {
  const { entity, metric, numbers } = raisedSignalsOf(sources, incident).find((signal) => signal.metric !== null) ?? {};
  return entity && metric ? chartOf(sources, { entity, metric, limit: numbers?.limit ?? null }) : null;
}
