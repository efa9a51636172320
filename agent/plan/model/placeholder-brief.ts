import type { RiskClass } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { isPreparationStep } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { consumersOf, producersOf, type Topology } from '../../monitor/topology.ts';
import type { PlannedEntry } from '../menu/choices.ts';
import type { ProposalContext } from '../proposals/context.ts';
import { triedFor } from '../proposals/draft-offers.ts';
import { isTestable } from '../sources/evidence.ts';

/**
 * The brief without `llm.plans`. It holds only placeholders (X1 for an entity, N1 for a metric), fixed terms and numbers.
 * No name, label or log text from the cluster is in it, so nothing leaks and nothing can be planted in it.
 */
export interface PlaceholderBrief {
  readonly severity: number;
  readonly causes: readonly { readonly kind: string; readonly entity: string; readonly confidence: number }[];
  readonly evidence: readonly {
    readonly kind: string;
    readonly entity: string;
    readonly metric?: string;
    readonly severity: string;
    readonly seconds: number;
  }[];
  readonly entities: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly tried: readonly { readonly steps: readonly string[]; readonly result: string }[];
  readonly menu: readonly PlaceholderEntry[];
  /** The entry that the rules have chosen, if the model is asked only which of their plans it prefers. */
  readonly rulesChoice?: string;
  /** The error codes of the model's earlier replies to this brief. */
  readonly errors?: readonly string[];
}

interface PlaceholderEntry {
  readonly id: string;
  /** The names of its actions, or `hand-over`. */
  readonly actions: readonly string[];
  readonly target?: string;
  /** The new replica count, memory limit in bytes, or CPU limit in cores. */
  readonly to?: number;
  readonly playbook?: string;
  readonly risk?: RiskClass;
  readonly undo?: boolean;
  readonly healthyInstancesTaken?: number;
}

/** With at most 20 entries on the menu, these limits keep the prompt and the reply within 4,096 tokens. */
const shownMax = { causes: 3, evidence: 10, entities: 20 };

/** Summarises an incident and these entries of its menu. The words of an entry and the guard's reasons are never read. */
export function placeholderBriefOf(context: ProposalContext, entries: readonly PlannedEntry[]): PlaceholderBrief {
  const { incident, diagnosis, topology, nowMs } = context;
  const [entityHandle, metricHandle] = [createPlaceholders('X'), createPlaceholders('N')];
  const handleOf = (entity: EntityRef) => entityHandle(entityKey(entity));
  const described = new Map<string, EntityRef>();
  const describe = (entity: EntityRef) => {
    described.set(handleOf(entity), entity);
    return handleOf(entity);
  };
  const causes = [...(diagnosis?.causes ?? []), ...(diagnosis?.suspects?.filter(({ suspected }) => !suspected) ?? [])];
  const signals = context.signals.toSorted((a, b) => rank(b) - rank(a)).slice(0, shownMax.evidence);
  const brief = {
    severity: incident.severity,
    causes: causes.slice(0, shownMax.causes).map(({ kind, entity, confidence }) => ({
      kind,
      entity: describe(entity),
      confidence: Number(confidence.toFixed(2)),
    })),
    evidence: signals.map(({ kind, entity, metric, severity, sinceMs }) => ({
      kind,
      entity: describe(entity),
      ...(metric !== null && { metric: wellKnownMetric(metric) === undefined ? metricHandle(metric) : metric }),
      severity,
      seconds: Math.round((nowMs - sinceMs) / 1_000),
    })),
    menu: entries.map((entry) => placeholderEntryOf(entry, describe)),
    tried: triedFor(context).map(({ plan, result }) => ({
      steps: plan.steps.slice(0, 3).map(({ action }) => `${action.name} ${describe(action.target)}`),
      result,
    })),
  };
  const shown = [...described].slice(0, shownMax.entities);
  const entities = Object.fromEntries(shown.map(([name, entity]) => [name, factsOf(entity, topology, handleOf)]));
  return { ...brief, entities };
}

/** Gives each name the next free placeholder, and the same one each time. */
function createPlaceholders(letter: string): (name: string) => string {
  const handles = new Map<string, string>();
  return (name) => {
    const handle = handles.get(name) ?? `${letter}${handles.size + 1}`;
    handles.set(name, handle);
    return handle;
  };
}

/** The order in which signals are shown. A recent change ranks like a fault, because it often explains one. */
function rank(signal: Signal): number {
  return Number(showsFault(signal, 'any') || signal.kind === 'changed') + Number(signal.severity === 'critical');
}

function placeholderEntryOf(
  { id, action, target, value, draft }: PlannedEntry,
  handleOf: (entity: EntityRef) => string,
): PlaceholderEntry {
  if (draft === null || target === null) return { id, actions: [action] };
  const steps = draft.steps.filter((step) => !isPreparationStep(step));
  return {
    id,
    actions: [...new Set(draft.steps.map((step) => step.action.name))],
    target: handleOf(steps.length === 1 ? (steps[0]?.action.target ?? target) : target),
    ...((action === 'scale' || action === 'memory' || action === 'cpu') && { to: Number(value) }),
    ...(isTestable(draft) && { playbook: draft.playbook }),
    risk: draft.risk,
    undo: steps.every(({ undo }) => undo !== null),
    healthyInstancesTaken: draft.blastRadius.healthyInstances.length,
  };
}

function factsOf({ kind, id }: EntityRef, topology: Topology, handle: (entity: EntityRef) => string) {
  const workloads = (all: readonly { readonly id: string }[]) =>
    all.slice(0, 2).map((one) => handle({ kind: 'workload', id: one.id }));
  const [instance, workload, node] = [topology.instances.get(id), topology.workloads.get(id), topology.nodes.get(id)];
  if (kind === 'instance' && instance !== undefined) {
    const on = instance.nodeId ? { on: handle({ kind: 'node', id: instance.nodeId }) } : {};
    const state = isInstanceReady(instance) ? 'ready' : instance.state === 'running' ? 'unready' : instance.state;
    return { kind, state, of: handle({ kind: 'workload', id: instance.workloadId }), ...on };
  }
  if (kind === 'workload' && workload !== undefined) {
    const ready = topology.instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0;
    return { kind, role: workload.role, ready, desired: workload.desired };
  }
  if (kind === 'node' && node !== undefined)
    return { kind, state: node.state, ...(node.cordoned && { cordoned: true }) };
  if (kind !== 'queue') return { kind };
  return { kind, consumers: workloads(consumersOf(topology, id)), producers: workloads(producersOf(topology, id)) };
}
