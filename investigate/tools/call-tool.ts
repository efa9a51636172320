import type { LogStoreConfig } from '../../config/log-store.ts';
import type { Inspection } from '../../model/investigation/inspection.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { investigationTools, isObjectTool } from '../../model/investigation/investigation-tools.ts';
import { isLookName } from '../../model/investigation/look.ts';
import { type DisplayLanguage, inLanguage } from '../../model/messages/language.ts';
import { inTimeZone } from '../../model/text.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { contextReadBy } from '../../views/query/reported-values.ts';
import type { PrefetchedText, ReadingAids, ToolScope } from '../../views/query/tool-scope.ts';
import { fetchWhatIf } from '../simulate.ts';
import {
  fetchLogSearch,
  fetchLook,
  fetchMetrics,
  fetchSettings,
  type Inspectors,
  type LookTaker,
} from './fetch-inspections.ts';
import { fetchLogStore } from './fetch-log-store.ts';
import { fetchObjectChanges, fetchObjects, type ObjectSource } from './fetch-objects.ts';
import { entitiesToQuery, eventSubjects, resolveToolScope, runInvestigatorTool } from './run-tool.ts';
import { readRunbooks } from './runbooks.ts';

/** Where the tools read from. */
export interface ToolSources {
  readonly agent: Pick<AgentApi, 'queryContext' | 'describe'> & { readonly live?: () => Pick<AgentApi, 'whatIf'> };
  readonly runbooks?: readonly string[];
  readonly objects?: readonly ObjectSource[];
  readonly inspectors?: Inspectors;
  readonly look?: LookTaker;
  readonly logStore?: LogStoreConfig | undefined;
  readonly aids?: ReadingAids;
  readonly onProblem?: (problem: string) => void;
}

interface ToolCaller extends Pick<ToolScope, 'isDetailed'> {
  readonly reader: ReadAccess;
  readonly by: InvestigationToolCall['by'];
  readonly language: DisplayLanguage;
  /** The time zone of the times in the result; UTC if absent. */
  readonly zone?: string;
}

const nothingFetched: PrefetchedText = { engineResults: [], runbooks: [] };
const withInspected = (inspected: Inspection<ToolFact> | string) =>
  typeof inspected === 'string' ? inspected : { ...nothingFetched, inspected };

/** Fetches what a tool needs and runs it. A failure is part of the result. */
export async function callTool(
  sources: ToolSources,
  call: ToolCall,
  { reader, by, language, zone = 'UTC', isDetailed }: ToolCaller,
): Promise<InvestigationToolCall> {
  const localized = <Result>(render: () => Result) => inLanguage(language, () => inTimeZone(zone, render));
  const scope = localized(() =>
    resolveToolScope(contextReadBy(reader, sources.agent.queryContext()), reader, call, isDetailed, sources.aids),
  );
  const resultFrom = (fetched: PrefetchedText | string) =>
    localized(() =>
      typeof fetched === 'string'
        ? runInvestigatorTool(by, call, fetched, nothingFetched)
        : runInvestigatorTool(by, call, scope, fetched),
    );
  if (typeof scope === 'string') return resultFrom(nothingFetched);
  return fetchFor(sources, call, scope).then(resultFrom, ({ message }: Error) => {
    sources.onProblem?.(`${call.tool} cannot be read: ${message}`);
    return resultFrom(message);
  });
}

async function fetchFor(
  { agent, onProblem = () => {}, runbooks = [], objects = [], inspectors = new Map(), look, logStore }: ToolSources,
  call: ToolCall,
  scope: ToolScope,
): Promise<PrefetchedText | string> {
  const { tool } = call;
  const sources = scope.isDetailed ? objects : [];
  if (isObjectTool(tool)) return { ...nothingFetched, objects: await fetchObjects(sources, call, scope) };
  if (tool === 'changes') return { ...nothingFetched, objectChanges: fetchObjectChanges(sources, scope) };
  if (tool === 'log_search') return { ...nothingFetched, inspected: await fetchLogSearch(inspectors, scope) };
  if (isLookName(tool)) return withInspected(await fetchLook(look, tool, scope));
  if (tool === 'log_store') return withInspected(await fetchLogStore(logStore, call.query ?? '', scope));
  if (tool === 'what_if') return fetchWhatIf(agent.live?.().whatIf, call, scope);
  if (tool === 'settings') return { ...nothingFetched, inspected: await fetchSettings(inspectors, scope) };
  if (tool === 'metrics' || tool === 'promql') return withInspected(await fetchMetrics(inspectors, call, scope));
  const addsEvents = tool === 'events' && scope.isDetailed && scope.reader.mayRead(scope.entity);
  if (!addsEvents && !investigationTools[tool].quotes) return nothingFetched;
  if (tool === 'runbooks')
    return {
      engineResults: [],
      runbooks: (await Promise.all(runbooks.map((folder) => readRunbooks(folder, onProblem)))).flat(),
    };
  // Query the engines in English, because the rule-based analysis parses the returned text.
  const heard = (addsEvents ? eventSubjects(scope) : entitiesToQuery(scope)).map(async (entity) => ({
    entity,
    answers: await inLanguage('en', () => agent.describe(entity)),
  }));
  return { engineResults: await Promise.all(heard), runbooks: [] };
}
