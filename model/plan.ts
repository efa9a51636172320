import { type ActionSpec, areAllPagingActions, isCustomAction, leavesInService, type RiskClass } from './actions.ts';
import type { Cost } from './capacity/cost.ts';
import type { DescribedChange } from './changes/recorded-change.ts';
import type { ClusterId, DecisionId, EntityRef, IncidentId } from './entity.ts';
import { type CauseKind, causeTraits } from './incident.ts';
import type { TrustLevel } from './observation.ts';
import type { GraphRehearsal } from './patches/graph-rehearsal.ts';
import type { Operator } from './plans/approval.ts';
import type { MenuChoice } from './plans/brief.ts';
import type { MoveBasis } from './plans/moves.ts';
import { capacityPlanKinds, type PlanKind, patchPlanKinds, planKindOf } from './plans/plan-kind.ts';
import type { WrittenClaims } from './plans/written-repair.ts';
import type { Signal } from './signal.ts';
import type { Statement } from './statement.ts';

/** The instances and capacity that a plan affects, computed from the inventory and never from text. */
export interface BlastRadius {
  /** Instances the plan takes away, moves or restarts, healthy or not. */
  readonly instances: readonly string[];
  /** The affected instances that are currently healthy, which are the plan's real cost. */
  readonly healthyInstances: readonly string[];
  readonly workloads: readonly string[];
  readonly replicaGroups: readonly string[];
  readonly zones: readonly string[];
  /**
   * The largest share of any one workload that the plan disrupts, from 0 to 1: affected healthy instances divided by
   * the desired count.
   */
  readonly capacityRatio: number;
}

/**
 * The cluster state that a plan depends on. If `targets` or `bound` changes, the plan and its approval are withdrawn.
 */
export interface Footprint {
  readonly clusterId: ClusterId;
  /**
   * For each target (such as `instance/worker-3`), a value that changes when the target changes. For a workload this is
   * its desired count, and for a replica group its leader.
   */
  readonly targets: Readonly<Record<string, string>>;
  /**
   * Members of the replica groups and workloads that the plan touches. Two plans that share a member never run at the
   * same time.
   */
  readonly members: readonly string[];
  /**
   * The instances in the plan's replica groups and on its nodes when the plan was made. If this set changes, the plan
   * is withdrawn. Absent in older journals.
   */
  readonly bound?: readonly string[];
}

/** A measurable prediction of a plan's effect, scored when it is due. */
export interface PredictedEffect {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly becomes: 'below' | 'above';
  readonly value: number;
  readonly withinMs: number;
  readonly probability: number;
}

export interface PlanStep {
  readonly id: string;
  readonly action: ActionSpec;
  readonly timeoutMs: number;
  readonly predict: PredictedEffect | null;
  /** The step's undo, stored before acting. If null, `undoReason` says why. */
  readonly undo: ActionSpec | null;
  readonly undoReason: Statement | null;
  /** CEL conditions on the step's target. The next step begins only if they become true within `timeoutMs`. */
  readonly until?: readonly string[];
  /**
   * Only in proposals: CEL conditions on the step's target that must hold before the plan (`checks`) and after it
   * (`expect`).
   */
  readonly checks?: readonly string[];
  readonly expect?: readonly string[];
  /** Marks a permanent step in a plan whose other steps are undone after success (`afterwards: undo`). */
  readonly stays?: true;
  /** A CEL condition on the step's target; the step is skipped if it is false. */
  readonly onlyIf?: string;
  /**
   * Marks a point of no return. Once this step has taken effect, a failed plan is not undone automatically; rolling
   * back needs a new plan.
   */
  readonly commits?: true;
  /** Never stored. The executor tells the guard by it that `undo` takes back a failed plan, or ends an experiment that has begun. */
  readonly isReturn?: true;
}

/** The `playbook` of a plan that applies a finding's own fix. */
export const findingPatchPlaybook = 'patch-finding';

/** What must hold after a `resource.patch`. */
export interface RepairExpectation {
  /** The keys of the conditions that must end. */
  readonly findingKeys: readonly string[];
  /** The id of the patched object. */
  readonly targetId: string;
  /** The keys of the conditions that it and its workloads had before. Any other counts against the patch. */
  readonly knownKeys: readonly string[];
  /** The workloads that must be ready. */
  readonly workloadIds: readonly string[];
  /** For each workload that the patch restarts, its version before. */
  readonly replacedVersions: Readonly<Record<string, string | null>>;
  /** How many of their instances were ready before, less those that the patch is known to remove. */
  readonly readyBefore?: Readonly<Record<string, number>>;
  /** How long all of that must hold without a restart. */
  readonly steadyMs: number;
  /** The patch reaches no instance by itself, so a lasting fault does not count against it. */
  readonly isDeferred?: true;
}

export interface Verification {
  /** Delay after the last action before the first reading. */
  readonly afterMs: number;
  readonly withinMs: number;
  /**
   * The success conditions, as CEL expressions. Each is evaluated for every target of the plan, and all must be true.
   */
  readonly expect: readonly string[];
  /** Ids of the signals that must clear for the plan to succeed. Set only for proposed (non-playbook) plans. */
  readonly clears?: readonly string[];
  readonly repairs?: RepairExpectation;
  /** How long the conditions must hold, with no exit of an instance that the plan started. If absent, once is enough. */
  readonly steadyMs?: number;
  /** On an inconclusive result, hold the targets until an operator releases them. If absent, the agent only pages. */
  readonly inconclusive?: 'hold';
  /** The changes are temporary, and are undone once verification succeeds. If absent, they stay. */
  readonly afterwards?: 'undo';
  /**
   * Verification only waits for a provider to deliver nodes. That takes minutes, so it blocks no other plan, and a
   * failure is left to the launch back-off instead of the circuit breaker.
   */
  readonly background?: true;
  /** Verification only waits for added replicas to start, so it blocks no other plan. A failure counts as usual. */
  readonly nonBlocking?: true;
}

/** 80 % interval around the median. */
export type Interval80 = readonly [p10: number, p50: number, p90: number];

/** The SLO time, in ms, that a rehearsal predicts to be lost within `afterMs`, with and without the plan. */
export interface RehearsedLoss {
  readonly afterMs: number;
  readonly doNothing: Interval80;
  readonly withPlan: Interval80;
}

/** The twin's prediction for a plan, made before it runs. */
export type Rehearsal =
  | { readonly status: 'none'; readonly why: Statement }
  | {
      readonly status: 'cannot-rehearse';
      readonly why: Statement;
      /**
       * Set if the plan was played on a model that does not fit the measurements. `objects`: there it may cost more SLO
       * time than doing nothing.
       */
      readonly unfit?: { readonly objects: boolean };
    }
  | {
      readonly status: 'rehearsed';
      /** The predicted time in SLO violation if no action is taken, in ms, within `horizonMs`. */
      readonly doNothing: Interval80;
      readonly withPlan: Interval80;
      /**
       * The SLO time that the plan saves compared with doing nothing, in ms. Negative if the plan does more harm than
       * good.
       */
      readonly spared: Interval80;
      /** The share of simulation runs in which the fault healed without any action. */
      readonly recoversAlone: number;
      readonly horizonMs: number;
      /** The predicted SLO loss at intermediate times, for comparison with measurements. */
      readonly checkpoints: readonly RehearsedLoss[];
      readonly assumptions: readonly Statement[];
      /**
       * Set if the twin simulated a data engine's partitions, blocks or jobs. Loss then means downtime of data or jobs
       * instead of SLO time.
       */
      readonly service?: {
        /** The median additional time for which the plan makes data unavailable. */
        readonly dataAwayMs: number;
        /**
         * True if the twin predicts that the plan makes data unavailable for too long. This can catch harm that no
         * engine has objected to.
         */
        readonly objects: boolean;
      };
    };

/** How a stopped instance had exited when a plan was made. */
export interface LastExit {
  readonly atMs: number;
  /** The time of the previous exit; null if unknown. */
  readonly previousAtMs: number | null;
  /** `killed`: by SIGKILL from outside. `recurring`: out of memory, or one of many exits in a short time. */
  readonly kind: 'killed' | 'exited' | 'recurring';
}

/** Who proposed a plan, and why. */
export interface Proposer {
  readonly source: 'person' | 'mcp' | 'model';
  /** The operator or MCP client. For a draft, the requester, or null if it was automatic. */
  readonly by: Operator | null;
  /** The proposer's stated reason. It is unverified, so show it as a quotation. */
  readonly reason: Statement | null;
  /** For a draft: the LLM's name, and the draft's number within the incident. */
  readonly model?: string;
  readonly draft?: number;
  /** The facts that the proposer cites; quote them too. */
  readonly evidence?: readonly Statement[];
  /** Set if the agent offers this earlier decision's repair again. `source` is that decision's, so the same limits bind. */
  readonly remembered?: DecisionId;
  /** The healthy instances that an ordered restart leaves out, because the guard denies the whole. */
  readonly leftOut?: readonly string[];
  /** Set for a repair that the model wrote, and for its request to read. */
  readonly written?: WrittenClaims;
}

export interface PlanProposal extends Proposer {
  /** The steps as proposed. `playbook` names the playbook that supplied each step's checks. */
  readonly steps: readonly {
    readonly action: string;
    readonly target: string;
    readonly value: string | null;
    readonly playbook: string | null;
  }[];
  /** The signals that must clear for the plan to succeed (see `verification.clears`). */
  readonly clears: readonly Pick<Signal, 'id' | 'kind' | 'entity' | 'metric'>[];
}

/** The predicted failure that a plan prevents, as measured when the plan was made. Verification compares with it. */
export interface Prevention {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly isQueried: boolean;
  readonly usedRatio: number;
  readonly leftMs: number;
  /** Older journals lack it, and the fields below. */
  readonly limit?: number;
  /** The share of the limit that the growth took per ms. */
  readonly ratioPerMs?: number;
  /** How long verification watches whether the growth returns. Absent if that could not show so soon. */
  readonly watchMs?: number;
  /** The workload of the entity, whose replacement has another id on some engines. */
  readonly workloadId?: string;
  /** Only the language model says that work fails at this limit. */
  readonly isCliffUnreviewed?: true;
  /** The same growth was ended by force before. */
  readonly recurs?: true;
}

/** One plan for one incident. The hash covers everything that an approver agrees to. */
export interface Plan {
  readonly type: 'plan';
  readonly kind: PlanKind;
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly revision: number;
  readonly atMs: number;
  readonly playbook: string;
  readonly cause: {
    readonly kind: CauseKind;
    readonly entity: EntityRef;
    readonly confidence: number;
    readonly signals: number;
  };
  readonly summary: Statement;
  readonly steps: readonly PlanStep[];
  /**
   * Set on the one request of a storm: the plans whose requests it stands for. It lists their steps for the approver, and
   * never runs itself.
   */
  readonly parts?: readonly Pick<Plan, 'decisionId' | 'planHash'>[];
  /** Conditions checked before the plan and again after approval (CEL). */
  readonly checks: readonly string[];
  readonly verification: Verification;
  readonly prevents?: Prevention;
  readonly move?: MoveBasis;
  /** Its entry on the menu, by which the guard compares it with the model's reply. Set only with `llm.plans`. */
  readonly choice?: MenuChoice;
  /** The recorded changes that its steps undo, for the approver. */
  readonly undoes?: readonly DescribedChange[];
  /**
   * The plan is not due yet: `until` is the condition that it waits for. With `mayAsk`, a plan that needs an approval
   * requests it already. Another decision follows when either changes.
   */
  readonly waits?: { readonly until: string; readonly mayAsk: boolean };
  /** The machine is lost whatever the agent does: it is being reclaimed, or never worked. No disruption budget applies. */
  readonly involuntary?: true;
  /** How many nodes the plan adds to its group. */
  readonly nodesAdded?: number;
  readonly cooldownMs: number;
  /**
   * The cooldown before the action may first be repeated on a target. It doubles with each repeat, up to `cooldownMs`.
   * If absent, it is always `cooldownMs`.
   */
  readonly backOffMs?: number;
  readonly risk: RiskClass;
  readonly blastRadius: BlastRadius;
  /** Each step waits until the instance of the one before is ready, so the guard may judge them one by one. */
  readonly inTurn?: true;
  readonly footprint: Footprint;
  /** The last exit of each stopped target or cause instance, by id. Absent if none is stopped. */
  readonly exits?: Readonly<Record<string, LastExit>>;
  readonly rehearsal: Rehearsal;
  /** The integration's rehearsal of one step on its reference graph. Policy rules see only the twin's. */
  readonly graphRehearsal?: GraphRehearsal & { readonly stepIndex: number };
  /** The plan's benefit apart from avoiding SLO violations, such as bringing replicas back in sync. */
  readonly gain?: Statement;
  /**
   * Why this plan was preferred to a playbook that would normally be tried first, for example because that one often
   * fails on other clusters.
   */
  readonly prior?: Statement;
  /** The change in hourly cost; only for planned capacity changes. */
  readonly costPerHour?: Cost;
  /**
   * Who chose the plan. `model` means a playbook that the LLM ranked first or, if `proposal` is set, a plan from the
   * LLM or an MCP client.
   */
  readonly origin: 'rules' | 'model' | 'person';
  /** Set for a proposed plan, whose `playbook` is then `proposal`. */
  readonly proposal?: PlanProposal;
  /** Set if an operator has asked for a rejected or expired plan again. The plan keeps its author, and always asks. */
  readonly offeredAgain?: { readonly decisionId: DecisionId; readonly by: Operator };
  /** The trust level of the data that the plan is based on. */
  readonly trust: TrustLevel;
  /** Hex SHA-256 over playbook, steps, checks, verification and footprint. */
  readonly planHash: string;
}

/**
 * True if a step only prepares for later steps. Such a step is verified by its own `until` conditions, not by the
 * plan's checks.
 */
export function isPreparationStep({ until }: { readonly until?: readonly string[] | undefined }): boolean {
  return until !== undefined;
}

/** Whether each step leaves its target in service, so that the next starts from the same capacity. A recovery does not wait. */
export function runsInTurn({
  kind,
  steps,
  blastRadius,
  undoes,
}: Pick<Plan, 'kind' | 'steps' | 'blastRadius' | 'undoes'>): boolean {
  const { healthyInstances, replicaGroups } = blastRadius;
  return (
    (kind === 'remediation' || kind === 'proposal') &&
    steps.length > 1 &&
    (undoes !== undefined || steps.every(({ action }) => leavesInService(action))) &&
    (healthyInstances.length > 0 || steps.some(({ action }) => isCustomAction(action))) &&
    // Ready does not mean in sync.
    replicaGroups.length === 0
  );
}

/** Whether a plan does nothing but page on-call. */
export function isPageOnlyPlan({ steps }: Pick<Plan, 'steps'>): boolean {
  return areAllPagingActions(steps.map(({ action }) => action));
}

/** Whether a plan is a generic mitigation: it acts on a suspect for an SLO at risk, without a diagnosis. */
export function isGenericMitigation({ cause }: Pick<Plan, 'cause'>): boolean {
  return causeTraits[cause.kind]?.generic === true;
}

/** Whether a plan is a planned capacity change instead of a remediation. */
export function isCapacityPlan({ kind }: Pick<Plan, 'kind'>): boolean {
  return capacityPlanKinds.includes(kind);
}

/** Whether a plan belongs to a patch rollout. */
export function isPatchPlan({ kind }: Pick<Plan, 'kind'>): boolean {
  return patchPlanKinds.includes(kind);
}

/** Whether a plan rolls back a patch on one host. */
export function isPatchRollback({ kind }: Pick<Plan, 'kind'>): boolean {
  return kind === 'patch-rollback';
}

/** Completes a stored plan. Older releases wrote no kind, and no trust for engine data. The hash covers neither. */
export function upgradeStoredPlan(stored: Plan): Plan {
  return { ...stored, kind: stored.kind ?? planKindOf(stored), trust: stored.trust ?? 'engine' };
}
