import { workloadsNamedIn } from '../../agent/monitor/counter-subjects.ts';
import { workloadOrSelf } from '../../agent/monitor/inventory-index.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { truncateFacts } from '../prompts.ts';
import { mentionsErrorOrWarning } from '../tools/text-tools.ts';

/* What is read ahead where there is no brief. It saves turns, and is all that a model without tool calls gets. */

export interface InvestigationSubject {
  readonly entity: EntityRef;
  /** Absent in a scan, which has no incidents. */
  readonly incident?: IncidentId;
  /** The names of the owner's alerts, by which their runbooks are found. */
  readonly alertRules?: readonly string[];
  /** Instances whose logs come first, since the cause may be an object that has none. */
  readonly failing?: readonly EntityRef[];
  readonly namespace?: string | null | undefined;
}

const objectsMax = 5;
const neighboursMax = 3;
const runbooksMax = 3;
const quietLinesMax = 4;

const nameOf = (id: string) => id.slice(id.lastIndexOf('/') + 1);

/** One instance of each of these workloads that is down, or else has restarted: a crash loop is ready between its exits. */
export function failingInstances(entities: readonly EntityRef[], inventory: Inventory | null): EntityRef[] {
  const workloads = entities
    .map((entity) => workloadOrSelf(entity, inventory))
    .filter(({ kind }) => kind === 'workload');
  return [...new Set(workloads.map(({ id }) => id))].flatMap((id): EntityRef[] => {
    const members = inventory?.instances.filter(({ workloadId }) => workloadId === id) ?? [];
    const failing = members.find((member) => !isInstanceReady(member)) ?? members.find(({ restarts }) => restarts > 0);
    return failing ? [{ kind: 'instance', id: failing.id }] : [];
  });
}

export function openingCalls(
  { entity: about, incident, namespace, alertRules = [], failing = [] }: InvestigationSubject,
  inventory: Inventory | null,
): ToolCall[] {
  const entity = entityKey(about);
  const owner = entityKey(workloadOrSelf(about, inventory));
  const logged = failing.slice(0, neighboursMax);
  const hasOwnLog = logged.some((instance) =>
    [instance, workloadOrSelf(instance, inventory)].map(entityKey).includes(entity),
  );
  const calls: ToolCall[] = [
    ...logged.map((instance): ToolCall => ({ tool: 'logs', entity: entityKey(instance) })),
    ...(incident ? (['incidents', 'changes'] as const).map((tool) => ({ tool, incident })) : []),
    { tool: 'object', entity: owner },
    ...(['anomalies', 'inventory', 'series', 'logs', 'engine'] as const)
      .filter((tool) => tool !== 'logs' || !hasOwnLog)
      .map((tool) => ({ tool, entity })),
    ...[...new Set(alertRules)].slice(-runbooksMax).map((search) => ({ tool: 'runbooks' as const, search })),
  ];
  const place = namespace ?? owner.split('/').slice(1).at(-2);
  return [
    ...calls,
    ...(['dependencies', 'settings'] as const).map((tool) => ({ tool, entity: owner })),
    ...(place ? [{ tool: 'objects' as const, namespace: place }] : []),
    ...(namespace ? [] : [{ tool: 'inventory' as const }]),
  ];
}

/** Reads the ConfigMaps, Services and workloads that the first facts name: the cause is often one step away. */
export function followUpCalls(
  { entity }: InvestigationSubject,
  inventory: Inventory | null,
  looks: readonly InvestigationToolCall[],
): ToolCall[] {
  const own = looks.filter(({ tool }) => tool !== 'objects' && tool !== 'inventory').flatMap(({ facts }) => facts);
  const words = new Set(own.flatMap(({ text }) => text.split(/[^\w-]+/)));
  const named = inventory === null ? [] : namesInErrors(own, inventory);
  const errorsAbout = (id: string) => named.filter((names) => names.has(nameOf(id))).length;
  const isNamed = (id: string) => words.has(nameOf(id)) || errorsAbout(id) > 0;
  const parentOf = (id: string) => id.slice(0, id.lastIndexOf('/') + 1);
  const objects = looks
    .flatMap(({ tool, facts }) => (tool === 'objects' ? facts : []))
    .map(({ id }) => id.replace(/^object:|#\d+$/g, ''))
    .filter((path) => /\b(ConfigMap|Service)\//.test(path) && isNamed(path))
    .toSorted();
  const self = workloadOrSelf(entity, inventory);
  const neighbours = (inventory?.workloads ?? [])
    .filter(
      ({ id }) => id !== self.id && isNamed(id) && (self.kind !== 'workload' || parentOf(id) === parentOf(self.id)),
    )
    .toSorted((a, b) => errorsAbout(b.id) - errorsAbout(a.id))
    .slice(0, neighboursMax);
  return [
    ...[...new Set(objects)].slice(0, objectsMax).flatMap((object) =>
      (object.includes('ConfigMap/') ? (['object', 'file'] as const) : (['object'] as const)).map((tool) => ({
        tool,
        object,
      })),
    ),
    ...neighbours.map(({ id }): ToolCall => ({ tool: 'logs', entity: `workload/${id}` })),
  ];
}

/** The names in each logged error. A host name may be only the end of its workload's name, as under Compose. */
function namesInErrors(facts: readonly ToolFact[], inventory: Inventory): Set<string>[] {
  return facts
    .filter(({ id, text }) => /^(log|condition):/.test(id) && mentionsErrorOrWarning(text))
    .map(
      ({ text }) => new Set([...text.split(/[^\w-]+/), ...workloadsNamedIn(topologyOf(inventory), text).map(nameOf)]),
    );
}

/** Of a neighbour that logs no error, the newest lines show whether it still works. */
export function shortenQuietLog(found: InvestigationToolCall): InvestigationToolCall {
  const isQuiet = found.tool === 'logs' && !found.facts.some(({ text }) => mentionsErrorOrWarning(text));
  return isQuiet ? truncateFacts(found, quietLinesMax) : found;
}
