import { type ActionSpec, onlyCall, type RiskClass } from './actions.ts';
import type { Person } from './approval.ts';
import type { Cost } from './cost.ts';
import type { ClusterId, DecisionId, EntityRef, IncidentId } from './entity.ts';
import { type CauseKind, causeTraits } from './incident.ts';
import type { Hearsay } from './observation.ts';
import type { Signal } from './signal.ts';
import type { Statement } from './statement.ts';

/** What the instances and capacity that a plan touches amount to, counted on facts and never on text. */
export interface BlastRadius {
  /** Instances the plan takes away, moves or restarts, healthy or not. */
  readonly instances: readonly string[];
  /** Those of them that are healthy now: what the plan costs. */
  readonly healthyInstances: readonly string[];
  readonly workloads: readonly string[];
  readonly replicaGroups: readonly string[];
  readonly zones: readonly string[];
  /** Largest share of any workload's desired capacity that the plan takes from healthy members, 0..1. */
  readonly capacityRatio: number;
}

/** What a plan binds to: when its targets or `bound` change, the plan and its approval are withdrawn. */
export interface Footprint {
  readonly clusterId: ClusterId;
  /** Generation per target, as `instance/worker-3` -> 4; workloads bind to their desired count, groups to their leader. */
  readonly targets: Readonly<Record<string, string>>;
  /** Members of the replica groups and workloads that the plan touches: plans that share one do not act at the same time. */
  readonly members: readonly string[];
  /** Instances of which none may come or go: members of those replica groups, and what runs on its nodes. Absent in older journals. */
  readonly bound?: readonly string[];
}

/** A measurable claim about the effect of a plan, scored when its time comes. */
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
  /** Stored before acting. Null only with a reason. */
  readonly undo: ActionSpec | null;
  readonly undoReason: Statement | null;
  /** CEL conditions on its target that must hold, within `timeoutMs`, before the next step begins. */
  readonly until?: readonly string[];
  /** In a proposal each step has its own conditions: what must hold of its target before the plan, and after it (CEL). */
  readonly checks?: readonly string[];
  readonly expect?: readonly string[];
  /** It is kept when `afterwards: undo` takes the other steps back. */
  readonly stays?: true;
  /** A CEL condition on its target; the step is skipped where it is false. */
  readonly onlyIf?: string;
  /** Once it has taken effect the executor undoes nothing: going back takes a plan of its own. */
  readonly commits?: true;
}

export interface Verification {
  /** Healthy delay before believing anything. */
  readonly afterMs: number;
  readonly withinMs: number;
  /** CEL expressions over fresh facts, with `target` bound per step target; all must hold. */
  readonly expect: readonly string[];
  /** Ids of signals that must end; only in a proposal. */
  readonly clears?: readonly string[];
  /** Where nobody can say whether it helped, the agent keeps off the targets until a person releases them. Absent: it only calls. */
  readonly inconclusive?: 'hold';
  /** What was done is meant for a while: once everything holds it is taken back. Absent: it stays. */
  readonly afterwards?: 'undo';
}

/** 80 % interval around the median. */
export type Interval80 = readonly [p10: number, p50: number, p90: number];

/** SLO-milliseconds lost from the rehearsal until `afterMs` later. */
export interface RehearsedLoss {
  readonly afterMs: number;
  readonly doNothing: Interval80;
  readonly withPlan: Interval80;
}

/** What the twin said before the plan ran. */
export type Rehearsal =
  | { readonly status: 'none'; readonly why: Statement }
  | { readonly status: 'cannot-rehearse'; readonly why: Statement }
  | {
      readonly status: 'rehearsed';
      /** SLO-milliseconds lost over the horizon. */
      readonly doNothing: Interval80;
      readonly withPlan: Interval80;
      /** What the plan spares, per pair of samples; negative where it costs more than it spares. */
      readonly spared: Interval80;
      /** Share of paired samples in which doing nothing would have recovered by itself. */
      readonly recoversAlone: number;
      readonly horizonMs: number;
      /** The same loss up to moments before the horizon, so that it can be held against what was measured. */
      readonly checkpoints: readonly RehearsedLoss[];
      readonly assumptions: readonly Statement[];
      /** Where it was played on layouts. What is lost is then no SLO's time, but time in which data or jobs do not serve. */
      readonly service?: {
        /** For how long data is out of reach that would not be without the plan, at the median. */
        readonly dataAwayMs: number;
        /** That is too long, and no engine has said so. */
        readonly objects: boolean;
      };
    };

/** How a stopped instance had exited when a plan was made. */
export interface LastExit {
  readonly atMs: number;
  /** When it had exited before that; null where that is not known. */
  readonly previousAtMs: number | null;
  /** `killed`: by SIGKILL from outside. `recurring`: out of memory, or one of many exits in a short time. */
  readonly kind: 'killed' | 'exited' | 'recurring';
}

/** Who proposed a plan, and why. */
export interface Proposer {
  readonly source: 'person' | 'mcp' | 'model';
  /** The operator or the MCP client; for a draft, who asked for it, or null where it was automatic. */
  readonly by: Person | null;
  /** In the proposer's own words, which nothing has checked: show it as a quotation. */
  readonly reason: Statement | null;
  /** Of a draft: the model's name, and which draft of the incident it is. */
  readonly model?: string;
  readonly draft?: number;
}

export interface PlanProposal extends Proposer {
  /** One per step of the plan, with the playbook whose checks it has. */
  readonly steps: readonly {
    readonly action: string;
    readonly target: string;
    readonly value: string | null;
    readonly playbook: string | null;
  }[];
  /** The signals of `verification.clears`. */
  readonly clears: readonly Pick<Signal, 'id' | 'kind' | 'entity' | 'metric'>[];
}

/** One plan for one incident. The hash covers everything that an approver agrees to. */
export interface Plan {
  readonly type: 'plan';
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
  /** Conditions checked before the plan and again after approval (CEL). */
  readonly checks: readonly string[];
  readonly verification: Verification;
  readonly cooldownMs: number;
  /** The first pause before the same is done to a target again; it doubles up to `cooldownMs`. Absent: always `cooldownMs`. */
  readonly backOffMs?: number;
  readonly risk: RiskClass;
  readonly blastRadius: BlastRadius;
  readonly footprint: Footprint;
  /** By instance id, for the targets and the cause that are stopped; absent where none is. */
  readonly exits?: Readonly<Record<string, LastExit>>;
  readonly rehearsal: Rehearsal;
  /** What comes back with it beside SLO time; absent where nothing does. */
  readonly gain?: Statement;
  /** Why it comes before a playbook that the rules would try first. */
  readonly prior?: Statement;
  /** What each hour costs more with it, or less; only of planned changes of capacity. */
  readonly costPerHour?: Cost;
  /** `model`: a playbook that the adviser preferred or, with `proposal`, what a model or an MCP client proposed. */
  readonly origin: 'rules' | 'model' | 'person';
  /** Present where it was proposed; `playbook` is then `proposal`. */
  readonly proposal?: PlanProposal;
  /** That of the incident which it answers; absent: an engine's own word. */
  readonly trust?: Hearsay;
  /** Hex SHA-256 over playbook, steps, checks, verification and footprint. */
  readonly planHash: string;
}

/** Whether a step prepares later ones. Its `until` verifies it; the plan's checks and verification are about the other steps. */
export function isPreparation({ until }: { readonly until?: readonly string[] | undefined }): boolean {
  return until !== undefined;
}

/** Whether all that a plan does is to call a person. */
export function isPage({ steps }: Pick<Plan, 'steps'>): boolean {
  return onlyCall(steps.map(({ action }) => action));
}

/** Whether it acts on a suspect for an SLO at risk, without a diagnosis. */
export function isGeneric({ cause }: Pick<Plan, 'cause'>): boolean {
  return causeTraits[cause.kind]?.generic === true;
}

/** Whether it is a planned change of capacity, and no remedy. */
export function isPlanned({ cause }: Pick<Plan, 'cause'>): boolean {
  return cause.kind === 'planned-capacity';
}

/** Whether it belongs to a patch rollout. */
export function isPatching({ cause }: Pick<Plan, 'cause'>): boolean {
  return cause.kind === 'planned-patch';
}

/** Whether it takes back what a rollout did to one host. */
export function isPatchRollback(plan: Pick<Plan, 'cause' | 'playbook'>): boolean {
  return isPatching(plan) && plan.playbook === 'patch-rollback';
}
