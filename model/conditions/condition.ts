import type { EntityRef } from '../entity.ts';
import type { SecurityDetails } from '../security/causes.ts';
import type { Statement } from '../statement.ts';

/**
 * The infrastructure layers in which a fault can lie, lowest first. A fault in a lower layer, such as a node, explains
 * the symptoms of whatever depends on it.
 */
export const causeLayers = [
  'zone',
  'node',
  'storage',
  'configuration',
  'instance',
  'workload',
  'network',
  'job',
] as const;
export type CauseLayer = (typeof causeLayers)[number];

/** The format of a condition type's id. */
export const causeIdPattern = /^[a-z][a-z0-9-]{0,62}$/;

/** The built-in repairs of which a profile can say whether they help. */
export const remedies = ['rollback', 'restart', 'memory'] as const;
export type Remedy = (typeof remedies)[number];

/**
 * What a profile's condition means. `fatal`: the program exits from it. `symptom`: a dependency's fault looks the same.
 * `explanation`: healthy services show it too.
 */
export const programRoles = ['fatal', 'fault', 'symptom', 'explanation'] as const;

/** A kind of fault that an integration or the configuration declares. Its id is the cause that a diagnosis names. */
export interface ConditionType {
  /** The type's id, in kebab case. Never rename an id: journals and playbook triggers store it. */
  readonly id: string;
  /** The title, as a translatable `phrase` in which `*` stands for the entity. */
  readonly title: string;
  readonly layer: CauseLayer;
  /** The default for conditions that set no severity of their own. */
  readonly severity: 1 | 2 | 3 | 4;
  /** How long the condition must last before it opens an incident. */
  readonly holdDownMs: number;
  /** What the on-call should check: a `phrase` or a URL. */
  readonly runbook?: string;
  /**
   * Texts that the engine's server logs when it exits from this fault, which a restart cannot cure. The agent then
   * reports the condition itself and quotes the line, whichever integration runs the process.
   */
  readonly fatalLogTexts?: readonly string[];
  /**
   * Set only if the type has different names as a signal and as a cause (`EngineConditionType`). `id` is then the
   * signal kind, and `signal.cause` the name used in diagnoses.
   */
  readonly signal?: { readonly cause: string };
}

/** An object identified by its engine's own names, as the engine's CLI accepts them. */
export interface ObjectRef {
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string;
  readonly container?: string;
}

/** A change to one field. Values are JSON with secrets redacted, or null if the field was absent. */
export interface FieldChange {
  readonly path: string;
  readonly before: string | null;
  readonly after: string | null;
}

/** One recorded change of one object. */
export interface ObjectChange {
  readonly id: string;
  readonly object: ObjectRef;
  readonly atMs: number;
  /** The field manager or user, where the engine records one. */
  readonly by: string | null;
  readonly fields: readonly FieldChange[];
  /** Whether `change.revert` can revert this change. */
  readonly revertible: boolean;
}

export interface ConditionFix {
  readonly text: Statement;
  /** Arguments of a command for the operator, shell-quoted when shown. The agent never runs it. */
  readonly command?: readonly string[];
  /** The fix as a `PatchRequest`, if it is certain. */
  readonly patch?: {
    readonly object: ObjectRef;
    readonly set: readonly { readonly field: string; readonly value: unknown }[];
  };
}

/** A fault that an integration reports while it persists, with its explanation. */
export interface Condition {
  /** The id of a declared `ConditionType`. */
  readonly type: string;
  /**
   * Identifies the fault for as long as it lasts. Each key opens one incident, however many pods or runs are affected.
   */
  readonly key: string;
  /** What the incident is about: a workload, job or node if one fits, otherwise a `resource`. */
  readonly entity: EntityRef;
  /** Other entities whose symptoms are caused by this fault. Listing a workload also covers its instances. */
  readonly explains: readonly EntityRef[];
  /** The object at fault. */
  readonly object: ObjectRef;
  /** The engine's own term, such as `CrashLoopBackOff`. */
  readonly reason: string | null;
  /** The cause in one sentence. */
  readonly summary: Statement;
  /** The spec field at fault. */
  readonly field?: { readonly path: string; readonly value: string };
  /** Supporting evidence, the most abnormal first. */
  readonly evidence: readonly Statement[];
  /** The change that preceded the fault. */
  readonly change?: ObjectChange;
  readonly fix?: ConditionFix;
  /** Confidence that the fault is real, from 0 to 1. */
  readonly confidence: number;
  /** Severity by actual impact; defaults to that of the condition's type. */
  readonly severity?: 1 | 2 | 3 | 4;
  /** Based on log text alone, or a `loss` without proof. It never justifies an unattended action. */
  readonly suspected?: true;
  /** For a `suspected` cause: the severity that the engine's own facts show, whatever the cause is. */
  readonly provenSeverity?: 1 | 2;
  /** The fault only costs time or resources, so its incident is shown but not paged. */
  readonly advisory?: true;
  /**
   * Data is gone for good. `count` is the total under this key so far, or null if unknown. The incident pages, and stays
   * open after the condition ends, until a person closes it. A later, separate loss needs a new key or a higher count.
   * The incident of a `suspected` loss closes by itself, and its `fix` must be harmless if nothing was lost.
   */
  readonly loss?: { readonly count: number | null; readonly isLowerBound?: true };
  /** Says more than the built-in causes of its entity, and so leads them. They still hold, and their playbooks run. */
  readonly refines?: true;
  /**
   * Orders the faults of neighbouring stages. `withheld`: it keeps records from their readers, and is never their fault.
   * `missing`: a reader shows it when records do not reach it.
   */
  readonly input?: 'withheld' | 'missing';
  /** When data is expected to be lost, or storage to be full. */
  readonly dueAtMs?: number;
  /** A restart of `entity` cannot cure the fault, so no remediation starts or restarts it. */
  readonly survivesRestart?: true;
  /** Set if a profile found it. */
  readonly program?: {
    readonly profile: string;
    readonly role: (typeof programRoles)[number];
    /** The repair that helps as things stand. */
    readonly remedy?: Remedy;
    readonly futile: readonly Remedy[];
    /** A client may hold what the program lacks, such as its connections or a lock. */
    readonly heldByClients?: true;
  };
  /** For a security cause: the intrusion, and what could be contained. */
  readonly security?: SecurityDetails;
}

/** A condition plus the title, layer and runbook of its type. Signals and diagnoses store this form. */
export interface ReportedCondition extends Condition, Pick<ConditionType, 'title' | 'layer' | 'runbook'> {
  /** The integration that reported the condition. */
  readonly source: string;
  readonly severity: ConditionType['severity'];
}

/**
 * A user-defined cause that matches a status condition on an object. Integrations report a match with `id` as the
 * condition's `type`.
 */
export interface StatusCause {
  readonly id: string;
  /** The object's kind, as its engine spells it. */
  readonly kind: string;
  readonly conditionType: string;
  readonly status: string;
  readonly reason?: string;
}

/**
 * True if diagnoses use this condition type's `id` as the name of the cause. False if the type has a separate cause
 * name in `signal.cause`.
 */
export function isConditionTypeACause({ signal }: Pick<ConditionType, 'id' | 'signal'>): boolean {
  return signal === undefined;
}

export function isLowerCauseLayer(a: CauseLayer, b: CauseLayer): boolean {
  return causeLayers.indexOf(a) < causeLayers.indexOf(b);
}

/** Formats an object reference as `Deployment shop/web`. */
export function formatEngineObjectRef({ kind, namespace, name }: ObjectRef): string {
  return `${kind} ${namespace === null ? '' : `${namespace}/`}${name}`;
}
