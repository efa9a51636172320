import {
  type Condition,
  type ConditionFix,
  formatEngineObjectRef,
  type ObjectRef,
} from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { type Statement, templated, verbatimStatement } from '../../../model/statement.ts';
import type { KubeEvent } from '../objects.ts';
import type { KubeConditionId } from './condition-types.ts';
import { formatValueOnOneLine, locateFields, truncateMiddle } from './field-paths.ts';

/** What a suggested fix would change. `advice/gate.ts` decides from this whether the fix is printed. */
export interface SuggestedChange {
  readonly object: ObjectRef;
  readonly path: string;
  /** The rule has shown that the field is wrong. That a symptom mentions the field is not enough. */
  readonly isShownWrong: boolean;
  /** The new value is only an example, and no verification could show that it is right, so it becomes no plan. */
  readonly isExample?: true;
  /** Advice that is printed instead of a withheld change. */
  readonly hint?: Statement | undefined;
  /** The change as a strategic merge patch. */
  readonly merge?: object;
  /** The change as one replaced value. If `was` is set, the field must hold that now. */
  readonly replace?: { readonly pointer: string; readonly value: unknown; readonly was?: string | number };
  /** A permission for the object's service account. */
  readonly grant?: {
    readonly account: string;
    readonly verb: string;
    readonly resource: string;
    readonly namespace: string | null;
  };
}

export interface KubeFix extends ConditionFix {
  /** Absent for advice that changes nothing. */
  readonly change?: SuggestedChange;
}

/** The cause of a fault, as one diagnosis rule found it. The affected workloads are added later. */
export interface KubeCause extends Pick<Condition, 'object' | 'reason' | 'summary' | 'evidence' | 'confidence'> {
  readonly type: KubeConditionId;
  readonly field?: Condition['field'];
  readonly fix?: KubeFix | undefined;
  readonly suspected?: true | undefined;
  /** A guess, or nothing new: it is listed as a warning, and opens no incident. */
  readonly isWarning?: true;
  readonly severity?: Condition['severity'];
  /**
   * The entity to report the fault on. Defaults to the affected workload, or to the faulty object if no workload is
   * affected.
   */
  readonly entity?: EntityRef;
  /** Other objects whose recent change may have caused the fault. */
  readonly related?: readonly ObjectRef[];
}

/** Confidence by strength of evidence. */
export const causeConfidenceByEvidence = {
  /** The cluster's objects prove the cause. */
  proven: 0.95,
  /** Kubernetes reports the failure, and its message or the log names a reason. */
  reported: 0.85,
  /** The spec matches the symptom, but other causes might too. */
  likely: 0.7,
  /** Only the symptom is known. */
  symptom: 0.5,
} as const;

export const formatObjectRef = formatEngineObjectRef;

/** A Kubernetes message on one line, shortened and without secrets. */
export const sanitizeKubeMessage = (text = ''): string =>
  truncateMiddle(withoutSecrets(text.replace(/\s+/g, ' ').trim()), 480);

export const kubeEventEvidenceLine = ({
  involvedObject: { kind, name },
  reason = '',
  message: text,
}: KubeEvent): Statement =>
  templated(phrase('Event {0} on {1}: {2}'), reason, `${kind} ${name}`, sanitizeKubeMessage(text));

/** Formats Kubernetes events as evidence lines, keeping only the newest event for each `reason`. */
export function kubeEventEvidenceLines(events: readonly KubeEvent[], countMax = 2): Statement[] {
  const newest = [...Map.groupBy(events, ({ reason }) => reason).values()].map(([first]) => first!);
  return newest.slice(0, countMax).map(kubeEventEvidenceLine);
}

export const fieldEvidenceLine = (object: ObjectRef, path: string, value: unknown): Statement =>
  verbatimStatement(`${object.kind} ${object.name} ${path}: ${formatValueOnOneLine(value)}`);

/** One evidence line for each field of the object that matches the patterns. */
export const fieldEvidenceLines = (ref: ObjectRef, object: unknown, ...patterns: string[]): Statement[] =>
  patterns
    .flatMap((pattern) => locateFields(object, pattern))
    .map(({ path, value }) => fieldEvidenceLine(ref, path, value));

export const formatNameList = (names: readonly string[], countMax = 5): string =>
  [...names.slice(0, countMax), ...(names.length > countMax ? ['…'] : [])].join(', ');

export const kubectlCommand = ({ namespace }: Pick<ObjectRef, 'namespace'>, ...args: string[]): string[] => [
  'kubectl',
  ...(namespace === null ? [] : ['-n', namespace]),
  ...args,
];

export const kubectlTarget = ({ kind, name }: ObjectRef): string => `${kind.toLowerCase()}/${name}`;

/** Points to a field that bears on the fault, but may well be right. */
export const relevantFieldFix = (object: ObjectRef, path: string, hint?: Statement): KubeFix => ({
  text: verbatimStatement(path),
  change: { object, path, isShownWrong: false, hint },
});

export function kubectlPatchFix(
  object: ObjectRef,
  path: string,
  replace: NonNullable<SuggestedChange['replace']>,
  isShownWrong: boolean,
  hint?: Statement,
): KubeFix {
  const { pointer, value } = replace;
  const patch = JSON.stringify([{ op: 'replace', path: pointer, value }]);
  return {
    text: templated(phrase('Set {0} of {1} to {2}'), path, formatObjectRef(object), formatValueOnOneLine(value)),
    command: kubectlCommand(object, 'patch', kubectlTarget(object), '--type=json', '-p', patch),
    change: { object, path, replace, isShownWrong, hint },
  };
}

export const kubectlDescribeFix = (object: ObjectRef): ConditionFix => ({
  text: templated(phrase('Resolve the error that {0} reports'), formatObjectRef(object)),
  command: kubectlCommand(object, 'describe', kubectlTarget(object)),
});
