import type { CauseLayer, ReportedCondition } from './conditions/condition.ts';
import { allEngineConditionTypes, type EngineConditionCause } from './conditions/engine-condition-types.ts';
import type { DecisionId, EntityRef, IncidentId } from './entity.ts';
import type { Storm } from './incidents/storm.ts';
import { phrase } from './messages/language.ts';
import type { UnverifiedSource } from './observation.ts';
import type { Statement } from './statement.ts';

/** The static properties of one kind of cause. */
export interface CauseTraits {
  /** A past-tense description, with `*` for the affected entity. */
  readonly title: string;
  /**
   * How long the fault must last before remediation, so that brief faults can heal by themselves, in ms. The policy can
   * override it. Absent: no delay.
   */
  readonly holdDownMs?: number;
  /** The simulator cannot inject this fault. */
  readonly simulated?: false;
  /**
   * True for a mere guess, such as "a recent change is to blame", which diagnosis never reports. Generic mitigations
   * use such causes when an SLO is at risk and there is no diagnosis.
   */
  readonly generic?: true;
  /**
   * Set if this cause may be only a symptom of a fault in a lower infrastructure layer; the value is its own layer. If
   * absent, it is always a root cause.
   */
  readonly symptomOn?: CauseLayer;
  /**
   * False if this cause does not page for lack of a repair, because it is remediated, intended or not urgent. SEV1 and
   * SEV2 incidents page anyway.
   */
  readonly pages?: false;
  /** A healthy system can show this too, so the cause alone does not lift an incident above SEV4. */
  readonly mayBeHarmless?: true;
}

const ofEngineConditions = Object.fromEntries(
  allEngineConditionTypes.flatMap(({ title, signal, ownCause }) =>
    ownCause === undefined ? [] : [[signal.cause, { title, simulated: false, ...ownCause }]],
  ),
) as Record<EngineConditionCause, CauseTraits & { readonly simulated: false }>;

const table = {
  'instance-crash': { title: phrase('* crashed'), holdDownMs: 5_000, pages: false },
  'instance-hang': { title: phrase('* hung'), holdDownMs: 15_000, symptomOn: 'instance', pages: false },
  'node-crash': { title: phrase('* went down'), holdDownMs: 20_000 },
  'slow-node': { title: phrase('* became slow'), holdDownMs: 60_000, pages: false },
  'memory-leak': { title: phrase('* leaked memory'), pages: false },
  'disk-fill': { title: phrase('Disk of * filled up') },
  'disk-errors': { title: phrase('Disk of * had errors') },
  partition: { title: phrase('* was partitioned from the network'), holdDownMs: 20_000 },
  'partition-one-way': { title: phrase('* had a one-way network partition'), holdDownMs: 20_000 },
  'packet-loss': { title: phrase('* lost packets') },
  'clock-skew': { title: phrase('Clock of * was skewed') },
  'hot-key': { title: phrase('A hot key overloaded *') },
  'poison-message': { title: phrase('A poison message in * broke its consumers') },
  'load-surge': { title: phrase('Load on * rose'), symptomOn: 'job', pages: false },
  'bad-deploy': { title: phrase('A deploy of * went wrong'), pages: false },
  'config-error': { title: phrase('A new configuration of * was wrong'), pages: false },
  'retry-storm': { title: phrase('A retry storm flooded *') },
  'leader-flapping': { title: phrase('Leader of * was flapping'), pages: false },
  'zone-loss': { title: phrase('* went down') },
  'edge-link-loss': { title: phrase('Link to * was lost') },
  'cooling-failure': { title: phrase('Cooling of * failed'), holdDownMs: 60_000 },
  'telemetry-lost': { title: phrase('* stopped reporting') },
  'telemetry-frozen': { title: phrase('Metrics of * were frozen') },
  'telemetry-lying': { title: phrase('* reported wrong values') },
  'hostile-text': { title: phrase('Logs of * held a suspected prompt injection'), mayBeHarmless: true },
  'human-action': { title: phrase('A person changed *'), pages: false },
  'crash-loop': { title: phrase('* was in a crash loop'), symptomOn: 'instance' },
  'cannot-start': { title: phrase('* could not be started'), symptomOn: 'instance' },
  'cannot-stop': { title: phrase('* could not be stopped'), simulated: false, symptomOn: 'instance' },
  'instance-removed': { title: phrase('An instance of * was removed'), symptomOn: 'workload' },
  'slow-service': { title: phrase('* had high latency'), symptomOn: 'workload', mayBeHarmless: true },
  'failing-service': {
    title: phrase('* returned errors'),
    simulated: false,
    symptomOn: 'workload',
    mayBeHarmless: true,
  },
  'node-pressure': { title: phrase('* was under resource pressure'), holdDownMs: 300_000, simulated: false },
  'ceiling-reached': { title: phrase('Autoscaler of * reached its maximum'), holdDownMs: 900_000, simulated: false },
  ...ofEngineConditions,
  // The placeholder cause of a plan whose playbook was triggered by `trigger.signals` instead of a diagnosis.
  'signal-match': {
    title: phrase('* showed the signals of a playbook'),
    holdDownMs: 30_000,
    simulated: false,
    pages: false,
  },
  // The placeholder cause of a proposal for an incident that has no diagnosed cause.
  undiagnosed: { title: phrase('* had a fault without a diagnosis'), simulated: false, pages: false },
  'planned-restart': { title: phrase('* was due for a rolling restart'), simulated: false, pages: false },
  'planned-capacity': { title: phrase('* was due for a planned capacity change'), simulated: false, pages: false },
  'planned-give-back': { title: phrase('A change of * was due to be given back'), simulated: false, pages: false },
  'planned-patch': { title: phrase('* was due for a patch'), simulated: false, pages: false },
  'job-failed': { title: phrase('* failed'), symptomOn: 'job' },
  'job-late': { title: phrase('* missed its deadline'), symptomOn: 'job' },
  'slow-sink': { title: phrase('* waited for a slow sink'), symptomOn: 'workload' },
  'resource-leak': { title: phrase('* leaked a limited resource'), simulated: false, pages: false },
  'resource-exhaustion': { title: phrase('* neared the limit of a resource'), simulated: false, pages: false },
  'idle-consumers': { title: phrase('* stopped taking tasks'), simulated: false, symptomOn: 'workload' },
  'unresponsive-service': { title: phrase('* stopped answering'), simulated: false, symptomOn: 'workload' },
  'traffic-lost': {
    title: phrase('Requests stopped reaching *'),
    simulated: false,
    symptomOn: 'workload',
    mayBeHarmless: true,
  },
  'suspected-change': { title: phrase('A recent change of * was suspected'), simulated: false, generic: true },
  'suspected-capacity': { title: phrase('* was suspected of lacking capacity'), simulated: false, generic: true },
  'suspected-node': { title: phrase('Node * was suspected as an outlier'), simulated: false, generic: true },
  'suspected-instance': { title: phrase('Instance * was suspected as an outlier'), simulated: false, generic: true },
  'suspected-overload': { title: phrase('* was suspected of being overloaded'), simulated: false, generic: true },
} as const satisfies Readonly<Record<string, CauseTraits>>;

export type BuiltInCause = keyof typeof table;
/** A cause that an integration or the configuration defines, given as the id of its `ConditionType`. */
export type DeclaredCause = string & { readonly isDeclared: true };
/** Any cause that a diagnosis may name. */
export type CauseKind = BuiltInCause | DeclaredCause;
export const causeTraits: Readonly<Record<CauseKind, CauseTraits>> = table;
export const causeKinds = Object.keys(table) as readonly BuiltInCause[];

/** The built-in causes that page if they have no repair. */
export const pagedCauses = causeKinds.filter((kind) => causeTraits[kind].pages !== false && !causeTraits[kind].generic);

/** The causes which say that something runs and does no work. */
export const stuckCauses: readonly CauseKind[] = ['instance-hang', 'unresponsive-service', 'idle-consumers'];

export function isBuiltInCause(kind: string): kind is BuiltInCause {
  return Object.hasOwn(table, kind);
}

/** The kinds of fault that the simulator can inject. */
export type FaultName = {
  [Kind in BuiltInCause]: (typeof table)[Kind] extends { readonly simulated: false } ? never : Kind;
}[BuiltInCause];
export const simulatedFaultNames = causeKinds.filter(
  (kind): kind is FaultName => causeTraits[kind].simulated !== false,
);

export const incidentStates = [
  'open',
  'planned',
  'waiting-approval',
  'acting',
  'verifying',
  'abstained',
  'escalated',
  'blocked',
  'resolved',
] as const;
export type IncidentState = (typeof incidentStates)[number];

/**
 * Why an incident was closed (docs/adr/0050).
 * - `removed`: its entity was deleted or scaled to zero.
 * - `accepted`: an operator accepted the current state.
 * - `merged`: another incident continues it.
 * - `expired`: its pushed telemetry stopped, and too many such incidents were open.
 */
export type IncidentResolution = 'recovered' | 'removed' | 'accepted' | 'merged' | 'expired';

/** Correlated signals with one presumed cause. */
export interface Incident {
  readonly type: 'incident';
  readonly id: IncidentId;
  readonly atMs: number;
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
  readonly state: IncidentState;
  /** Absent while the incident is open, and in records of earlier releases. */
  readonly resolution?: IncidentResolution;
  /**
   * What must still be measured before the incident closes. Set while no signal is raised but recovery is unconfirmed.
   */
  readonly pendingRecovery?: Statement;
  /**
   * The workloads that the incident's signals were about. Recorded because their instances may be gone by the time it
   * recovers.
   */
  readonly workloadIds?: readonly string[];
  /** From 1 (most severe) to 4. */
  readonly severity: 1 | 2 | 3 | 4;
  /** The severity by its signals alone, if harm or a merge has raised it. Counts of work may come from a log. */
  readonly signalSeverity?: 1 | 2 | 3 | 4;
  /** What was first seen, or the condition that leads. People read the title that `incidentHeadline` makes. */
  readonly title: Statement;
  /** The worst impact that has been measured, such as `Requests fail at api`. */
  readonly impactTitle?: Statement;
  /** The diagnosed cause in the owner's names. Absent if `title` says the same. */
  readonly causeTitle?: Statement;
  /** What the engine puts before the owner's names in this application, such as a Compose project. */
  readonly namePrefix?: string;
  readonly entity: EntityRef;
  readonly signalIds: readonly string[];
  readonly decisionIds: readonly DecisionId[];
  /** Set if the incident is based only on less trusted (pushed or queried) telemetry. Absent if engines reported it. */
  readonly trust?: UnverifiedSource;
  /** The incident whose cause must be fixed first, if any. Handling that incident counts as handling this one. */
  readonly waitsFor?: IncidentId | null;
  /** The incidents that were merged into this one. Their pages and acknowledgements count as its own. */
  readonly mergedIds?: readonly IncidentId[];
  /** Set if this incident is a storm. It then only sums up its faults, and has no plan that runs. */
  readonly storm?: Storm;
  /** Set if this is one fault of a storm. Front ends and pages then show the storm in its place. */
  readonly stormId?: IncidentId;
}

/** Whether an incident is SEV1 or SEV2. Such an incident must always be handled by the agent or by on-call. */
export function isHighSeverity(incident: Pick<Incident, 'severity'> | undefined): boolean {
  return incident !== undefined && incident.severity <= 2;
}

/** Whether an incident is a SEV4, or is a SEV3 only because it has paged. A page is no evidence for a repair. */
export const showsOnlyWarnings = ({ severity, signalSeverity = severity }: Incident): boolean =>
  severity >= 3 && signalSeverity === 4;

export interface Evidence {
  /** `E1`, `E2`: the handle by which the UI and the LLM refer to this evidence. */
  readonly id: string;
  readonly signalId: string | null;
  readonly text: Statement;
}

export interface RankedCause {
  readonly kind: CauseKind;
  readonly entity: EntityRef;
  /**
   * Confidence from 0 to 1. A diagnosis's confidences need not sum to 1, because several causes may be true at once.
   */
  readonly confidence: number;
  /**
   * The confidence on engine-reported evidence alone, and on that and queried evidence without log text; 0 if the cause
   * is then not found. Absent if the engines' evidence gives the same confidence.
   */
  readonly confidenceOn?: { readonly engine: number; readonly queried: number };
  readonly evidenceFor: readonly Evidence[];
  readonly evidenceAgainst: readonly Evidence[];
  /** The engine-reported condition behind this cause, if there is one. */
  readonly condition?: ReportedCondition;
  /** Based on log text alone, so the cause justifies only a page or an approval request. */
  readonly suspected?: true;
}

/** The minimum confidence for a diagnosis to name a cause. Less likely causes are only listed as alternatives. */
export const diagnosisConfidenceMin = 0.6;

/**
 * The ranked causes of one incident. If no cause is likely enough, `causes` is empty and `abstained` gives the reason.
 */
export interface Diagnosis {
  readonly type: 'diagnosis';
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly causes: readonly RankedCause[];
  /** Evidence that would settle the diagnosis but was not observed. */
  readonly notSeen: readonly Statement[];
  readonly abstained: Statement | null;
  /**
   * Only in an abstention: candidates to investigate, the likeliest first. None is confident enough to count as a
   * cause.
   */
  readonly suspects?: readonly RankedCause[];
  readonly model: string;
}

export const isLossOfNodes = (cause: string | null | undefined): boolean =>
  cause === 'node-crash' || cause === 'zone-loss';
