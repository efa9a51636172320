import type { ConfigMapHosts } from '../config-map-hosts.ts';
import type { KubeCondition, KubeLabelSelector, KubeQuantities, KubernetesObject } from '../objects.ts';

export type KubeLabels = Readonly<Record<string, string>>;

export interface ProbeSpec {
  readonly httpGet?: {
    readonly port: number | string;
    readonly path?: string;
    readonly host?: string;
    readonly httpHeaders?: readonly { readonly name: string }[];
  };
  readonly tcpSocket?: { readonly port: number | string; readonly host?: string };
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly failureThreshold?: number;
  readonly timeoutSeconds?: number;
  readonly grpc?: { readonly port: number };
}

interface KeyRef {
  readonly name: string;
  readonly key: string;
}

interface ProjectedFiles {
  readonly name?: string;
  readonly defaultMode?: number;
  readonly items?: readonly { readonly path: string }[];
}

interface VolumeSpec
  extends Readonly<Partial<Record<'configMap' | 'secret' | 'projected' | 'downwardAPI', ProjectedFiles>>> {
  readonly name: string;
  readonly emptyDir?: { readonly medium?: string };
  readonly persistentVolumeClaim?: { readonly claimName: string; readonly readOnly?: boolean };
}

export interface ContainerSpec {
  readonly name: string;
  readonly image?: string;
  readonly restartPolicy?: string;
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly configMapKeyRef?: KeyRef; readonly secretKeyRef?: KeyRef };
  }[];
  readonly envFrom?: readonly { readonly prefix?: string; readonly configMapRef?: { readonly name: string } }[];
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly subPath?: string;
    readonly readOnly?: boolean;
  }[];
  readonly securityContext?: { readonly runAsUser?: number; readonly readOnlyRootFilesystem?: boolean };
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number; readonly protocol?: string }[];
  readonly resources?: { readonly limits?: KubeQuantities; readonly requests?: KubeQuantities };
  readonly startupProbe?: ProbeSpec;
  readonly readinessProbe?: ProbeSpec;
  readonly livenessProbe?: ProbeSpec;
}

export interface KubeNodeTaint {
  readonly key?: string;
  readonly value?: string;
  readonly effect?: string;
}

export interface PodSpec {
  readonly containers: readonly ContainerSpec[];
  readonly initContainers?: readonly ContainerSpec[];
  readonly serviceAccountName?: string;
  readonly schedulerName?: string;
  readonly nodeName?: string;
  readonly hostNetwork?: boolean;
  readonly dnsPolicy?: string;
  readonly enableServiceLinks?: boolean;
  readonly volumes?: readonly VolumeSpec[];
  readonly securityContext?: { readonly runAsUser?: number; readonly fsGroup?: number };
  readonly nodeSelector?: KubeLabels;
  readonly tolerations?: readonly (KubeNodeTaint & { readonly operator?: string })[];
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: {
        readonly nodeSelectorTerms: readonly KubeLabelSelector[];
      };
    };
  };
}

/** A host that a spec, a ConfigMap or a log line names. */
export interface HostAddress {
  readonly host: string;
  readonly port: number | null;
}

/** A pod spec with its secrets redacted. Pods with identical specs share one object, to save memory. */
export interface DeclaredPodSpec {
  readonly spec: PodSpec;
  readonly metadata?: { readonly labels?: KubeLabels };
  /** The host addresses found in the spec, each with the path of the field that contains it. */
  readonly addresses: readonly (HostAddress & { readonly path: string })[];
}

export interface CachedKubeObject extends KubernetesObject {
  readonly declared?: DeclaredPodSpec;
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: { readonly conditions?: readonly KubeCondition[]; readonly phase?: string };
}

export interface CachedConfigMap extends KubernetesObject {
  readonly keys: readonly string[];
  /** The start of each value, with secrets redacted. */
  readonly data: KubeLabels;
  readonly addresses: DeclaredPodSpec['addresses'];
  /** Unlike `addresses`, only those that are called: none from comments or scrape targets. */
  readonly hosts?: ConfigMapHosts;
}

export interface ServicePort {
  readonly name?: string;
  readonly port: number;
  readonly targetPort?: number | string;
  readonly protocol?: string;
}

export interface DiagnosedService extends KubernetesObject {
  readonly spec: {
    readonly type?: string;
    readonly selector?: KubeLabels;
    readonly clusterIP?: string;
    readonly externalName?: string;
    readonly loadBalancerClass?: string;
    readonly internalTrafficPolicy?: string;
    readonly ports?: readonly ServicePort[];
  };
  readonly status?: { readonly loadBalancer?: { readonly ingress?: readonly object[] } };
}

export interface NetworkPolicyPeer {
  readonly podSelector?: KubeLabelSelector;
  readonly namespaceSelector?: KubeLabelSelector;
  readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] };
}

export interface NetworkPolicyRule {
  readonly from?: readonly NetworkPolicyPeer[];
  readonly to?: readonly NetworkPolicyPeer[];
  readonly ports?: readonly { readonly port?: number | string; readonly endPort?: number; protocol?: string }[];
}

export interface NetworkPolicy extends KubernetesObject {
  readonly spec: {
    readonly podSelector?: KubeLabelSelector;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly NetworkPolicyRule[];
    readonly egress?: readonly NetworkPolicyRule[];
  };
}

export interface RbacBinding extends KubernetesObject {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly kind: string; readonly name: string; readonly namespace?: string }[];
}
