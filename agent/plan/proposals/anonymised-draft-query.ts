import { actionEntryOf } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import type { Signal } from '../../../model/signal.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { consumersOf, producersOf, type Topology } from '../../monitor/topology.ts';
import { createEntityPseudonymizer, createMetricPseudonymizer } from '../llm-ranking/ranking-query.ts';
import { type CandidateActionOffer, candidateOffersFor } from './candidate-actions.ts';
import type { ProposalContext } from './context.ts';
import { mayBeDrafted, stepsOfOffer, triedFor } from './draft-offers.ts';

/**
 * The data sent to the LLM to draft a plan. To prevent prompt injection, it has only placeholder ids, fixed terms and
 * numbers, and no text from the cluster.
 */
export interface LlmDraftQuery {
  readonly severity: number;
  readonly causes: readonly { readonly kind: string; readonly entity: string; readonly confidence: number }[];
  readonly evidence: readonly {
    readonly id: string;
    readonly kind: string;
    readonly entity: string;
    readonly metric?: string;
    readonly seconds: number;
  }[];
  readonly entities: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly tried: readonly { readonly steps: readonly string[]; readonly result: string }[];
  readonly moves: readonly {
    /** The choices that a reply may name: `A1`, or `A2:+1` and `A2:+2` for an action with values. */
    readonly choices: readonly string[];
    readonly action: string;
    readonly target: string;
    readonly risk: string;
    readonly undo: boolean;
    /** Set if the action needs a scale-out first, because too few replicas would remain otherwise. */
    readonly needsCapacityFirst?: true;
  }[];
  /** Validation errors of the earlier replies. */
  readonly errors?: readonly { readonly code: string; readonly steps?: readonly string[] }[];
}

/** The query sent to the LLM, with the mappings from its placeholder ids back to plan steps and signals. */
export interface PreparedLlmDraftQuery {
  readonly query: LlmDraftQuery;
  readonly steps: ReadonlyMap<string, ProposedStep>;
  readonly signalIds: ReadonlyMap<string, string>;
}

/** With at most 20 candidate actions, these limits keep the prompt and the reply within 4,096 tokens. */
const shownMax = { causes: 3, evidence: 10, entities: 20 };

/** Builds the query that asks the LLM to draft a plan; null if the guard would deny every available action. */
export function buildLlmDraftQuery(context: ProposalContext): PreparedLlmDraftQuery | null {
  const { incident, diagnosis, topology, nowMs } = context;
  const offers = candidateOffersFor(context).filter(mayBeDrafted);
  if (offers.every(({ verdict }) => verdict.effect === 'deny')) return null;
  const named = new Map<string, EntityRef>();
  const [handleOf, metricOf] = [createEntityPseudonymizer(), createMetricPseudonymizer()];
  const bare = (entity: EntityRef) => handleOf(entity).split(' ')[0]!;
  const handle = (entity: EntityRef) => {
    named.set(bare(entity), entity);
    return bare(entity);
  };
  const signals = context.signals.toSorted((a, b) => rank(b) - rank(a)).slice(0, shownMax.evidence);
  const steps = new Map<string, ProposedStep>();
  const query = {
    severity: incident.severity,
    causes: [...(diagnosis?.causes ?? []), ...(diagnosis?.suspects?.filter(({ suspected }) => !suspected) ?? [])]
      .slice(0, shownMax.causes)
      .map(({ kind, entity, confidence }) => ({
        kind,
        entity: handle(entity),
        confidence: Number(confidence.toFixed(2)),
      })),
    evidence: signals.map(({ kind, entity, metric, sinceMs }, index) => ({
      id: `E${index + 1}`,
      kind,
      entity: handle(entity),
      ...(metric !== null && { metric: metricOf(metric) }),
      seconds: Math.round((nowMs - sinceMs) / 1_000),
    })),
    moves: offers.map((offer, index) => describeCandidate(offer, `A${index + 1}`, handle, steps)),
    tried: triedFor(context).map(({ plan, result }) => ({
      steps: plan.steps.slice(0, 3).map(({ action }) => `${action.name} ${handle(action.target)}`),
      result,
    })),
  };
  const shown = [...named].slice(0, shownMax.entities);
  const entities = Object.fromEntries(shown.map(([name, entity]) => [name, factsOf(entity, topology, bare)]));
  const signalIds = new Map(signals.map(({ id }, index) => [`E${index + 1}`, id]));
  return { query: { ...query, entities }, steps, signalIds };
}

/**
 * Priority of a signal for inclusion in the prompt. A recent change ranks like a fault, because it often explains one.
 */
function rank(signal: Signal): number {
  return Number(showsFault(signal, 'any') || signal.kind === 'changed') + Number(signal.severity === 'critical');
}

function describeCandidate(
  offer: CandidateActionOffer,
  id: string,
  handle: (entity: EntityRef) => string,
  steps: Map<string, ProposedStep>,
): LlmDraftQuery['moves'][number] {
  const { action, undo } = offer.variants[0].step;
  const choices = stepsOfOffer(offer).map((step) => {
    const choice = step.value === null ? id : `${id}:${step.value}`;
    steps.set(choice, step);
    return choice;
  });
  return {
    choices,
    action: action.name,
    target: handle(action.target),
    risk: actionEntryOf(action).risk,
    undo: undo !== null,
    ...(offer.verdict.effect === 'deny' && { needsCapacityFirst: true as const }),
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
