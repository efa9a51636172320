import type { EngineQuerySubject, Inspector } from '../../agent/integration.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inspection } from '../../model/investigation/inspection.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import type { LookName, LookResult } from '../../model/investigation/look.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { readableNamespaces } from '../../views/query/read-access.ts';
import type { ToolScope } from '../../views/query/tool-scope.ts';
import { entitiesToQuery } from './run-tool.ts';
import { searchLog } from './search-logs.ts';
import { mentionsErrorOrWarning } from './text-tools.ts';

/** The inspectors of the configured integrations, by integration name. */
export type Inspectors = ReadonlyMap<string, Inspector & { readonly prefix: string }>;

const timeoutMs = 10_000;
const searchedInstancesMax = 4;
const namesPerFact = 6;
const listedNamesMax = 200;

const merged = <Item>(parts: readonly Inspection<Item>[]): Inspection<Item> => ({
  found: parts.flatMap(({ found }) => found),
  gaps: parts.flatMap(({ gaps }) => gaps),
});
const unread = (why: string): Inspection<never> => ({ found: [], gaps: [why] });
const asFacts = (id: string, { found, gaps }: Inspection): Inspection<ToolFact> => ({
  found: found.map((text) => ({ id, text })),
  gaps,
});

interface Sample {
  readonly factKind: string;
  readonly instancesMax: number;
}

/** Reads a few instances of the entity, each from the first of its integrations that can answer. */
async function ofInstances(
  inspectors: Inspectors,
  scope: ToolScope,
  sample: Sample,
  read: (inspector: Inspector, subject: EngineQuerySubject) => Promise<Inspection> | undefined,
  otherwise: string,
): Promise<Inspection<ToolFact>> {
  const readInstance = (entity: EntityRef) => {
    for (const [name, subject] of scope.namesBySource?.(entity) ?? []) {
      const inspector = inspectors.get(name);
      if (inspector === undefined) continue;
      const own = (id: string) => (id.startsWith(inspector.prefix) ? id.slice(inspector.prefix.length) : id);
      const reading = read(inspector, { ...subject, id: own(subject.id), name: own(subject.name) });
      if (reading) return reading.catch(({ message }: Error) => unread(`${entity.id}: ${message}`));
    }
    return unread(otherwise);
  };
  return ofMembers(scope, sample, readInstance);
}

async function ofMembers(
  scope: ToolScope,
  { factKind, instancesMax }: Sample,
  readInstance: (entity: EntityRef) => Inspection | Promise<Inspection>,
): Promise<Inspection<ToolFact>> {
  const instances = entitiesToQuery(scope, instancesMax).filter(({ kind }) => kind === 'instance');
  if (instances.length === 0) return unread(`${scope.entity?.id} has no instance; name a workload or an instance`);
  const parts = await Promise.all(
    instances.map(async (entity) => asFacts(`${factKind}:${entityKey(entity)}`, await readInstance(entity))),
  );
  const others =
    (scope.inventory?.instances.filter(({ workloadId }) => workloadId === scope.entity?.id).length ?? 0) -
    instances.length;
  return merged(others > 0 ? [...parts, unread(`${others} more instances; name one to read it`)] : parts);
}

/** Errors come first, and within them the earliest. */
export async function fetchLogSearch(inspectors: Inspectors, scope: ToolScope): Promise<Inspection<ToolFact>> {
  const { found, gaps } = await ofInstances(
    inspectors,
    scope,
    { factKind: 'log', instancesMax: searchedInstancesMax },
    ({ logs }, subject) =>
      logs?.(subject, scope.fromMs, AbortSignal.timeout(scope.aids.timeoutMs(timeoutMs))).then(async (read) =>
        merged([
          ...read.gaps.map(unread),
          ...(await Promise.all(
            read.found.map((log) =>
              searchLog({ ...log, lines: log.lines.map(scope.aids.nameAddresses) }, scope.search),
            ),
          )),
        ]),
      ),
    'its engine cannot search logs; the tool logs has its recent lines',
  );
  const isError = ({ text }: ToolFact) => Number(mentionsErrorOrWarning(text));
  return { found: found.toSorted((a, b) => isError(b) - isError(a) || a.text.localeCompare(b.text)), gaps };
}

export const fetchSettings = (inspectors: Inspectors, scope: ToolScope): Promise<Inspection<ToolFact>> =>
  ofInstances(
    inspectors,
    scope,
    { factKind: 'settings', instancesMax: 1 },
    ({ settings }, subject) => settings?.(subject, AbortSignal.timeout(scope.aids.timeoutMs(timeoutMs))),
    'its engine has no such settings; try the tools object and engine',
  );

export type LookTaker = (look: LookName, instanceId: string, askedBy: string) => Promise<LookResult>;

/** Returns a text if it could not look at all. */
export async function fetchLook(
  take: LookTaker | undefined,
  look: LookName,
  scope: ToolScope,
): Promise<Inspection<ToolFact> | string> {
  if (take === undefined) return 'cannot look: only a running agent can';
  const read = await ofMembers(scope, { factKind: look, instancesMax: 2 }, async ({ id }) => {
    const { lines, problem } = await take(look, id, scope.reader.id);
    return { found: lines, gaps: problem ? [`${id}: ${problem}`] : [] };
  });
  return read.found.length === 0 && read.gaps.length > 0 ? read.gaps.join('; ') : read;
}

/** Returns a text if no server answered. */
export async function fetchMetrics(
  inspectors: Inspectors,
  call: ToolCall,
  scope: ToolScope,
): Promise<Inspection<ToolFact> | string> {
  const query = call.tool === 'promql' ? (call.query ?? '') : null;
  const request = { query, namespaces: readableNamespaces(scope), fromMs: scope.fromMs, toMs: scope.nowMs };
  const readings = [...inspectors].flatMap(
    ([name, { metrics }]) =>
      metrics?.(request, AbortSignal.timeout(scope.aids.timeoutMs(timeoutMs))).then(
        (read) =>
          asFacts(
            `${call.tool}:${name}`,
            query === null ? listedNames(read, scope.search) : withDistinctAddresses(read, scope),
          ),
        ({ message }: Error) => `${name}: ${message}`,
      ) ?? [],
  );
  if (readings.length === 0)
    return unread('no metrics server is configured; the tool series has what the agent collects');
  const parts = await Promise.all(readings);
  if (parts.every((part) => typeof part === 'string')) return parts.join('; ');
  return merged(parts.map((part) => (typeof part === 'string' ? unread(part) : part)));
}

const addressLabel = /(?<==")(?!127\.|0\.0\.0\.0)(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+])(?=(?::\d+)?")/gi;

/** Redaction gives every IP address the same mask. Numbering them first keeps the series of two replicas apart. */
function withDistinctAddresses({ found, gaps }: Inspection, { aids }: ToolScope): Inspection {
  const named = found.map(aids.nameAddresses);
  const addresses = [...new Set(named.flatMap((line) => line.match(addressLabel) ?? []))].sort();
  const numbers = new Map(addresses.map((address, index) => [address, index + 1]));
  return { found: named.map((line) => line.replace(addressLabel, (one) => `[ip ${numbers.get(one)}]`)), gaps };
}

/** Without a search, a long list is shown as its prefixes, which tell what to search for. */
function listedNames({ found, gaps }: Inspection, words: readonly string[]): Inspection {
  const matching = found.filter(
    (name) => words.length === 0 || words.some((word) => name.toLowerCase().includes(word)),
  );
  const prefixes = [...Map.groupBy(matching, (name) => name.split('_')[0])].map(([prefix, names]) =>
    names.length === 1 ? names[0] : `${prefix}_* (${names.length})`,
  );
  const items = words.length === 0 && found.length > listedNamesMax ? prefixes : matching;
  const rows = Map.groupBy(items, (_, index) => Math.floor(index / namesPerFact));
  return { found: [...rows.values()].map((row) => row.join(' | ')), gaps };
}
