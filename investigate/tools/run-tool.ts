import { recall } from '../../agent/knowledge/recall.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import { incidentIdOfNumber } from '../../agent/knowledge/summaries.ts';
import { type DecisionId, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { investigationTools, type ToolName } from '../../model/investigation/investigation-tools.ts';
import { isLookName } from '../../model/investigation/look.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { isInNamespace, resolveEntityName, similarEntityIds } from '../../views/query/names.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { type ReadAccess, readableNamespaces } from '../../views/query/read-access.ts';
import { similarIncidentsTool } from '../../views/query/related-incidents.ts';
import { factCharsMax, sanitizeText } from '../../views/query/sanitize.ts';
import type { InvestigatorTool, PrefetchedText, ToolScope } from '../../views/query/tool-scope.ts';
import { dependencyMapTool, eventsTool, inventoryTool, metricSeriesTool, tracesTool } from './cluster-tools.ts';
import { dependenciesTool } from './dependencies-tool.ts';
import { fieldChangeFacts, objectsTool, recordedChangeFacts } from './object-tools.ts';
import { noAids } from './reading-aids.ts';
import {
  anomaliesTool,
  changesTool,
  forecastsTool,
  incidentsTool,
  journalTool,
  playbooksTool,
} from './record-tools.ts';
import { resultNote } from './result-note.ts';
import { excerptOf, searchWords } from './search-words.ts';
import { engineDiagnosticsTool, engineEventFacts, logsTool, runbooksTool } from './text-tools.ts';

const inspectedFacts: InvestigatorTool = (_scope, { inspected }) => [...(inspected?.found ?? [])];

const tools: Readonly<Record<ToolName, InvestigatorTool>> = {
  incidents: incidentsTool,
  anomalies: anomaliesTool,
  series: metricSeriesTool,
  inventory: inventoryTool,
  map: dependencyMapTool,
  events: (scope, fetched) => [...engineEventFacts(fetched), ...eventsTool(scope)],
  logs: logsTool,
  traces: tracesTool,
  journal: journalTool,
  forecasts: forecastsTool,
  changes: (scope, fetched) => [
    ...changesTool(scope),
    ...recordedChangeFacts(scope, fetched),
    ...fieldChangeFacts(scope, fetched),
  ],
  similar: similarIncidentsTool,
  playbooks: playbooksTool,
  runbooks: runbooksTool,
  engine: engineDiagnosticsTool,
  objects: objectsTool,
  object: objectsTool,
  file: objectsTool,
  log_store: inspectedFacts,
  log_search: inspectedFacts,
  settings: inspectedFacts,
  dependencies: dependenciesTool,
  metrics: inspectedFacts,
  promql: inspectedFacts,
  what_if: inspectedFacts,
  sessions: inspectedFacts,
  processes: inspectedFacts,
  connections: inspectedFacts,
  space: inspectedFacts,
  growth: inspectedFacts,
  reach: inspectedFacts,
};
const needEntity: readonly ToolName[] = ['series', 'map', 'logs', 'engine', 'log_search', 'settings', 'dependencies'];

const factsMax = 20;
const detailedFactsMax: Partial<Record<ToolName, number>> = {
  object: 50,
  objects: 50,
  changes: 50,
  file: 120,
  log_store: 40,
  log_search: 40,
  settings: 80,
  metrics: 40,
};
const eventSubjectsMax = 5;
/** Maximum number of instances queried on behalf of a workload. */
const sampledInstancesMax = 2;

export function findIncidentByReference({ knowledge }: QueryContext, name: string): Incident | null {
  const id = idOfReference(name);
  const { incidents, decisions } = recall(knowledge, id);
  return incidents.get(decisions.get(id as DecisionId)?.plan.incidentId ?? (id as Incident['id'])) ?? null;
}

function idOfReference(name: string): string {
  const number = Number(name.replace(/^(INC|D)-/i, ''));
  return /^D-/i.test(name) ? `D-${number}` : incidentIdOfNumber(number);
}

/** Adds the old incidents and decisions that a text names. */
export function withNamedHistory(context: QueryContext, text: string): QueryContext {
  const ids = (text.match(/\b(INC|D)-\d+/gi) ?? []).slice(0, 3).map(idOfReference);
  return { ...context, knowledge: ids.reduce(recall, context.knowledge) };
}

export function unknownNameText({ inventory: seen }: QueryContext, name: string): string {
  return words.unknown(name, (seen && similarEntityIds(seen, name).join(', ')) || null);
}

/** Resolves the arguments of a tool call, or returns an error message. */
export function resolveToolScope(
  context: QueryContext,
  reader: ReadAccess,
  call: ToolCall,
  isDetailed = false,
  aids = noAids,
): ToolScope | string {
  if (investigationTools[call.tool].inspects && !reader.mayInspect)
    return t`This tool needs a token with the scope inspect. Add it to the token in tokens.json, in the state directory.`;
  const namespace = call.namespace || null;
  const found = (call.entity ? resolveEntityName(context, call.entity) : []).filter(
    (one) => namespace === null || isInNamespace(one, namespace),
  );
  const [entity = null] = found;
  const incident = call.incident ? findIncidentByReference(context, call.incident) : null;
  if (call.entity && entity === null) return unknownNameText(context, call.entity);
  if (found.length > 1) return words.ambiguous(found.map(entityKey).join(', '));
  if (call.incident && incident === null) return words.unknown(call.incident, null);
  if (entity === null && (needEntity.includes(call.tool) || isLookName(call.tool)))
    return isDetailed ? t`Which entity? Name one; the tool inventory lists them.` : words.needsEntity();
  if ((call.tool === 'object' || call.tool === 'file') && entity === null && !call.object)
    return t`Which object? Name it as KIND/NAMESPACE/NAME; the tool objects lists them.`;
  if (investigationTools[call.tool].quotes && !reader.mayRead(entity)) return words.withheld();
  if (call.tool === 'promql' && !call.query?.trim()) return t`Which query? The tool metrics lists the names.`;
  if (['metrics', 'promql'].includes(call.tool) && readableNamespaces({ ...context, reader, namespace })?.length === 0)
    return t`The query cannot be confined to a namespace that you may read; use the tool series.`;
  const search = searchWords(call.search ?? '');
  return {
    ...withNamedHistory(context, incident?.id ?? ''),
    entity,
    incident,
    search,
    namespace,
    reader,
    isDetailed,
    aids,
    fromMs: context.nowMs - (call.minutes ?? 60) * 60_000,
  };
}

/**
 * The entities to query the engines about. For a workload or job, this adds a few of its instances, preferring
 * unhealthy ones.
 */
export function entitiesToQuery(
  { entity, inventory: seen }: ToolScope,
  instancesMax = sampledInstancesMax,
): EntityRef[] {
  if (entity === null) return [];
  const hasMembers = entity.kind === 'workload' || entity.kind === 'job';
  const all = (seen?.instances ?? []).filter(({ workloadId }) => hasMembers && workloadId === entity.id);
  // Prefer unhealthy instances, because the logs of healthy ones do not explain the failure.
  const instances = all.every(isInstanceReady) ? all : all.filter((one) => !isInstanceReady(one));
  return [entity, ...instances.slice(0, instancesMax).map(({ id }): EntityRef => ({ kind: 'instance', id }))];
}

/** Whose events the engines are asked for: the entity's, or else those of a few workloads, unhealthy ones first. */
export function eventSubjects({ entity, namespace, inventory, reader }: ToolScope): EntityRef[] {
  if (entity !== null || inventory === null) return entity === null ? [] : [entity];
  const unhealthy = inventory.instances.filter((one) => !isInstanceReady(one)).map(({ workloadId }) => workloadId);
  return [...new Set([...unhealthy, ...(namespace === null ? [] : inventory.workloads.map(({ id }) => id))])]
    .map((id): EntityRef => ({ kind: 'workload', id }))
    .filter((one) => (namespace === null || isInNamespace(one, namespace)) && reader.mayRead(one))
    .slice(0, eventSubjectsMax);
}

export function hasQuotedText(toolResults: readonly InvestigationToolCall[]): boolean {
  return toolResults.some(({ tool, facts }) => facts.some((fact) => isQuotedFact(tool, fact)));
}

/** `changes` and `events` add quoted text for a caller who may read it. */
export function isQuotedFact(tool: ToolName, { id }: ToolFact): boolean {
  return investigationTools[tool].quotes === true || /^(diff|engine-event):/.test(id);
}

/**
 * Runs an investigator tool, then redacts, escapes and limits its results. Search terms are matched against the
 * redacted text, so that searching cannot reveal a secret.
 */
export function runInvestigatorTool(
  by: InvestigationToolCall['by'],
  { tool, ...args }: ToolCall,
  scope: ToolScope | string,
  fetched: PrefetchedText,
): InvestigationToolCall {
  const about = sanitizeText(Object.values(args).filter(Boolean).join(' '));
  if (typeof scope === 'string') return { by, tool, about, facts: [], leftOut: 0, problem: sanitizeText(scope) };
  const matches = (text: string) => scope.search.some((word) => text.toLowerCase().includes(word));
  const all = tools[tool](scope, fetched).map(({ id, text }) => ({ id, text: scope.aids.nameAddresses(text) }));
  const found = (scope.isDetailed ? countRepeats(all) : all).filter(
    ({ id, text }) => scope.search.length === 0 || matches(redactText(`${id} ${text}`)),
  );
  const isSearch = tool === 'log_search' || (scope.isDetailed && tool !== 'runbooks' && scope.search.length > 0);
  const shown = (text: string) =>
    isSearch
      ? escapeForDisplay(excerptOf(redactText(text), scope.search, factCharsMax), Number.POSITIVE_INFINITY)
      : sanitizeText(text);
  const facts = found
    .slice(0, (scope.isDetailed && detailedFactsMax[tool]) || factsMax)
    .map(({ id, text }) => ({ id: sanitizeText(id), text: shown(text) }));
  const note =
    scope.isDetailed &&
    resultNote(tool, scope, fetched, { all: all.length, matched: found.length, shown: facts.length });
  return {
    by,
    tool,
    about,
    facts,
    leftOut: found.length - facts.length,
    problem: null,
    ...(note && { note: sanitizeText(note) }),
  };
}

function countRepeats(facts: readonly ToolFact[]): ToolFact[] {
  return [...Map.groupBy(facts, ({ id, text }) => `${id} ${text}`).values()].map(([first, ...repeats]) =>
    repeats.length === 0 ? first! : { ...first!, text: `${repeats.length + 1} × ${first!.text}` },
  );
}
