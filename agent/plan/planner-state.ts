import type { PlaybookExperience } from '../../model/cluster/fleet.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { RankedCause } from '../../model/incident.ts';
import type { PatchPreview } from '../../model/patches/resource-patch.ts';
import type { Plan, Rehearsal } from '../../model/plan.ts';
import type { Statement } from '../../model/statement.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { createModelTurns, type ModelTurns } from './model/turns.ts';
import type { TwinRequest } from './rehearsal/twin-requests.ts';
import { ReviewPace } from './review-pace.ts';

/** Candidate plans that await the twin's rehearsal before one is chosen. */
interface PendingRehearsal {
  readonly request: TwinRequest;
  /** Plan hashes of the candidates. */
  readonly considered: string;
  readonly askedAtMs: number;
}

/** A new rehearsal of a plan that is still waiting, made because its first rehearsal looks outdated. */
interface Recheck {
  readonly decisionId: DecisionId;
  /** Number of repeated rehearsals so far. */
  readonly count: number;
  /** Null once its answer is processed. */
  request: TwinRequest | null;
}

/** The twin's latest rehearsal of a waiting plan, and how it has held up. */
export interface RepeatedRehearsal {
  readonly plan: Plan;
  readonly atMs: number;
  readonly rehearsal: Rehearsal;
  /** When the twin last tried, which may have failed. */
  readonly triedAtMs: number;
  /** The running total of SLO violation time at `atMs`; null if this process did not see it. */
  readonly lostMs: number | null;
  isContradicted: boolean;
  /** How many rehearsals in a row were contradicted before this one. */
  readonly misses: number;
}

interface Repeats {
  waiting: readonly RepeatedRehearsal[];
  asked: Readonly<{ request: TwinRequest; lostMs: number }> | null;
  checkedAtMs: number;
  /** The newest decision at that time. */
  decisionNumber: number;
}

/** A finding whose fix is certain, and the last dry run of that fix. */
interface FindingPatch {
  readonly cause: RankedCause;
  readonly finding: Condition;
  readonly requestId: string;
  readonly askedAtMs: number;
  readonly awaitedSinceMs: number;
  seenAtMs: number;
  preview: PatchPreview | null;
}

/** `scale` is the replica count. A limit is 0 if there is none. */
export interface WorkloadSize extends Readonly<Record<'scale' | 'cpu' | 'memory', number>> {
  readonly version: string | null;
  readonly wasRunning: boolean;
}

/** What is needed to learn from an operator who ends the incident. */
export interface RepairWatch {
  readonly sinceMs: number;
  /** When harm was last seen. */
  hurtAtMs: number;
  readonly hurtIds: Set<string>;
  /** The workloads that were blamed while they ran. */
  readonly culpritIds: Set<string>;
  readonly before: Map<string, WorkloadSize>;
  /** When each was first seen. */
  readonly symptoms: Map<string, number>;
  readonly causes: Map<string, number>;
}

/** Planning state of one incident, from diagnosis to outcome. */
export interface IncidentPlanning {
  readonly incidentId: IncidentId;
  /** The decision that is currently being evaluated, awaiting approval or executing. */
  current: DecisionId | null;
  pending: PendingRehearsal | null;
  recheck: Recheck | null;
  patch: FindingPatch | null;
  /** How the twin underestimated this incident's SLO loss; null if it has not. */
  twinMiss: Statement | null;
  /** Hashes of the candidates among which the current decision was chosen. */
  considered: string;
  /** When expired approval requests were last repeated. */
  rerequestedAtMs: number;
  readonly pace: ReviewPace;
  readonly turns: ModelTurns;
  watch: RepairWatch | null;
  optionsReviewed: { readonly current: DecisionId | null; readonly atMs: number };
}

/** In-memory state of the planner. */
export interface Planner {
  /** The incidents about which the paging rule lets a playbook page in this step. */
  openToPages?: ReadonlySet<IncidentId>;
  readonly byIncident: Map<IncidentId, IncidentPlanning>;
  readonly repeats: Repeats;
  readonly awaitingTwin: Set<TwinRequest>;
  /**
   * For each decision, the running total of SLO violation time when its plan was made. Later losses are measured from
   * this value.
   */
  readonly sloLostAtPlanMs: Map<DecisionId, number>;
  /** How often each playbook succeeded and failed for the other agents in the fleet. */
  priors: readonly PlaybookExperience[];
}

/** After a restart, each open incident resumes with its last decision. */
export function createPlanner(knowledge: Knowledge): Planner {
  const planner: Planner = {
    byIncident: new Map(),
    repeats: { waiting: [], asked: null, checkedAtMs: 0, decisionNumber: 0 },
    awaitingTwin: new Set(),
    sloLostAtPlanMs: new Map(),
    priors: [],
  };
  for (const { id, decisionIds } of openIncidents(knowledge)) {
    incidentPlanningOf(planner, id).current =
      decisionIds.findLast((decisionId) => knowledge.decisions.get(decisionId)?.plan.kind !== 'proposal') ?? null;
  }
  return planner;
}

export function incidentPlanningOf({ byIncident: deliberations }: Planner, incidentId: IncidentId): IncidentPlanning {
  const known = deliberations.get(incidentId);
  if (known !== undefined) return known;
  const planning: IncidentPlanning = {
    incidentId,
    current: null,
    pending: null,
    recheck: null,
    patch: null,
    twinMiss: null,
    considered: '',
    rerequestedAtMs: Number.NEGATIVE_INFINITY,
    pace: new ReviewPace(),
    turns: createModelTurns(),
    watch: null,
    optionsReviewed: { current: null, atMs: Number.NEGATIVE_INFINITY },
  };
  deliberations.set(incidentId, planning);
  return planning;
}

export function currentDecision({ decisions }: Knowledge, { current }: IncidentPlanning): Decision | null {
  return current === null ? null : (decisions.get(current) ?? null);
}

/**
 * Whether a decision can still be executed. An approval request that has expired, did not name a consequence or
 * no longer suffices is repeated as a new decision.
 */
export function isPending(decision: Decision | null): decision is Decision {
  if (decision === null || decision.outcome !== null) return false;
  const { state, why } = decision.approval ?? {};
  return state !== 'expired' && why?.code !== 'new-consequence' && why?.code !== 'approval-unused';
}

/** Whether the rules wait for the model's reply about an incident, or about the incident that is answered for it. */
export function isModelReading({ byIncident }: Pick<Planner, 'byIncident'>, incidentId: IncidentId): boolean {
  const askedId = byIncident.get(incidentId)?.turns.ledBy ?? incidentId;
  return byIncident.get(askedId)?.turns.current?.holdsRules === true;
}

/** Whether the planner's own decision for an incident awaits approval, is approved or runs. */
export function hasOffer(
  { knowledge, planner }: { readonly knowledge: Knowledge; readonly planner: Planner },
  { id }: { readonly id: IncidentId },
): boolean {
  const decision = currentDecision(knowledge, incidentPlanningOf(planner, id));
  const state = decision?.approval?.state;
  return isPending(decision) && (state === 'requested' || state === 'approved' || decision.actions.size > 0);
}
