import type { LabelRule, NodeChoice } from '../../../model/cluster/placement.ts';
import type { KubeLabelSelector, KubeQuantities, KubernetesObject } from '../objects.ts';

/* The fields that decide where a pod can run and what it stores. */

export const required = 'requiredDuringSchedulingIgnoredDuringExecution';

export interface NodeSelector {
  readonly nodeSelectorTerms: readonly {
    readonly matchExpressions?: readonly LabelRule[];
    readonly matchFields?: readonly LabelRule[];
  }[];
}

export interface PodAffinityTerm {
  readonly topologyKey: string;
  readonly labelSelector?: KubeLabelSelector;
  readonly matchLabelKeys?: readonly string[];
  readonly namespaces?: readonly string[];
  readonly namespaceSelector?: KubeLabelSelector;
}

interface SpreadConstraint extends PodAffinityTerm {
  readonly maxSkew: number;
  readonly minDomains?: number;
  readonly whenUnsatisfiable: string;
  readonly nodeAffinityPolicy?: string;
  readonly nodeTaintsPolicy?: string;
}

interface PlacedContainer {
  readonly name?: string;
  readonly restartPolicy?: string;
  readonly securityContext?: { readonly readOnlyRootFilesystem?: boolean };
  readonly resources?: { readonly requests?: KubeQuantities; readonly limits?: KubeQuantities };
  readonly ports?: readonly { readonly hostPort?: number; readonly protocol?: string }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
}

export interface PodVolume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly hostPath?: { readonly path: string; readonly type?: string };
  readonly emptyDir?: object;
  readonly ephemeral?: object;
}

export interface PlacedPodSpec {
  readonly containers: readonly PlacedContainer[];
  readonly initContainers?: readonly PlacedContainer[];
  readonly resources?: PlacedContainer['resources'];
  readonly overhead?: KubeQuantities;
  readonly volumes?: readonly PodVolume[];
  readonly nodeName?: string;
  readonly priority?: number;
  readonly schedulerName?: string;
  readonly resourceClaims?: readonly object[];
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly tolerations?: readonly Partial<Record<'key' | 'operator' | 'value' | 'effect', string>>[];
  readonly topologySpreadConstraints?: readonly SpreadConstraint[];
  readonly affinity?: {
    readonly nodeAffinity?: { readonly [required]?: NodeSelector };
    readonly podAffinity?: { readonly [required]?: readonly PodAffinityTerm[] };
    readonly podAntiAffinity?: { readonly [required]?: readonly PodAffinityTerm[] };
  };
}

export interface PlacedTemplate {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec: PlacedPodSpec;
}

const noTemplate: PlacedTemplate = { spec: { containers: [] } };

/** The cached spec of a pod, or the template of a controller. Equal ones are the same object. */
export const cachedTemplateOf = (object: KubernetesObject | undefined): PlacedTemplate =>
  (object as { readonly declared?: PlacedTemplate } | undefined)?.declared ?? noTemplate;

export const allContainersOf = ({ containers, initContainers = [] }: PlacedPodSpec) => [
  ...initContainers,
  ...containers,
];

/** An empty term matches no node. */
export const toNodeChoice = ({ nodeSelectorTerms }: NodeSelector): NodeChoice =>
  nodeSelectorTerms
    .map(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
    .filter(({ length }) => length > 0);
