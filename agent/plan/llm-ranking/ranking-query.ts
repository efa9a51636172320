import type { EntityKey, EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Diagnosis } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import type { LanguageModelRequest } from '../../ports.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

/**
 * The data sent to the LLM for ranking plans. It contains no names, labels or log text from the cluster, which prevents
 * prompt injection (see arXiv 2508.06394).
 * Opaque handles stand in for entities (X1), evidence (E1), causes (C1), plans (P1) and custom metrics (M1).
 */
export interface LlmPlanRankingQuery {
  readonly severity: number;
  readonly causes: readonly {
    readonly id: string;
    readonly kind: string;
    readonly entity: string;
    readonly confidence: number;
    readonly evidenceFor: number;
    readonly evidenceAgainst: number;
  }[];
  readonly evidence: readonly {
    readonly id: string;
    readonly kind: string;
    readonly entity: string;
    readonly metric: string | null;
    readonly severity: string;
    readonly score: number;
    readonly lastedSeconds: number;
  }[];
  readonly plans: readonly {
    readonly id: string;
    readonly playbook: string;
    readonly actions: readonly string[];
    readonly target: string;
    readonly risk: string;
    readonly healthyInstancesTaken: number;
    readonly capacityRatio: number;
  }[];
}

/**
 * The query sent to the LLM, with the mappings from its placeholder ids (P1, C1, E1) back to plans, causes and
 * evidence.
 */
export interface PreparedRankingQuery<Choice = PlanDraft> {
  readonly query: LlmPlanRankingQuery;
  readonly plans: ReadonlyMap<string, Choice>;
  readonly causeIds: readonly string[];
  readonly evidenceIds: readonly string[];
}

/** Maximum number of items of each kind, which bounds the prompt size. */
const shownMax = { causes: 5, evidence: 16, plans: 5 };

/**
 * Builds the anonymized query that asks the LLM to rank an incident's plans.
 * @param signals the incident's active signals
 */
export function buildRankingQuery(
  diagnosis: Diagnosis,
  drafts: readonly PlanDraft[],
  signals: readonly Signal[],
  severity: number,
  nowMs: number,
): PreparedRankingQuery {
  const handle = createEntityPseudonymizer();
  const metricHandle = createMetricPseudonymizer();
  const causes = diagnosis.causes.slice(0, shownMax.causes).map((cause, index) => ({
    id: `C${index + 1}`,
    kind: cause.kind,
    entity: handle(cause.entity),
    confidence: round(cause.confidence),
    evidenceFor: cause.evidenceFor.length,
    evidenceAgainst: cause.evidenceAgainst.length,
  }));
  const evidence = signals.slice(0, shownMax.evidence).map((signal, index) => ({
    id: `E${index + 1}`,
    kind: signal.kind,
    entity: handle(signal.entity),
    metric: signal.metric === null ? null : metricHandle(signal.metric),
    severity: signal.severity,
    score: round(signal.score),
    lastedSeconds: Math.round((nowMs - signal.sinceMs) / 1_000),
  }));
  const shown = drafts.slice(0, shownMax.plans);
  const plans = shown.map((draft, index) => ({
    id: `P${index + 1}`,
    playbook: draft.playbook,
    actions: draft.steps.map((step) => step.action.name),
    target: handle(draft.steps[0]?.action.target ?? draft.cause.entity),
    risk: draft.risk,
    healthyInstancesTaken: draft.blastRadius.healthyInstances.length,
    capacityRatio: round(draft.blastRadius.capacityRatio),
  }));
  return {
    query: { severity, causes, evidence, plans },
    plans: new Map(shown.map((draft, index) => [`P${index + 1}`, draft])),
    causeIds: causes.map(({ id }) => id),
    evidenceIds: evidence.map(({ id }) => id),
  };
}

export function createEntityPseudonymizer(): (entity: EntityRef) => string {
  const handles = new Map<EntityKey, string>();
  return (entity) => {
    const key = entityKey(entity);
    const known = handles.get(key);
    if (known !== undefined) return known;
    const handle = `X${handles.size + 1} (${entity.kind})`;
    handles.set(key, handle);
    return handle;
  };
}

export function createMetricPseudonymizer(): (metric: string) => string {
  const handles = new Map<string, string>();
  return (metric) => {
    if (wellKnownMetric(metric) !== undefined) return metric;
    const handle = handles.get(metric) ?? `M${handles.size + 1} (metric)`;
    handles.set(metric, handle);
    return handle;
  };
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}

/** An LLM ranking request that awaits its reply. */
export interface PendingRankingQuery {
  readonly asked: PreparedRankingQuery;
  readonly request: LanguageModelRequest;
}
