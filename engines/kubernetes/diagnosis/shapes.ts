import type { Condition, KubernetesObject, Quantities, Selector } from '../objects.ts';

/* The fields of API objects that only the diagnosis reads. */

export type Labels = Readonly<Record<string, string>>;

export interface ProbeSpec {
  readonly httpGet?: { readonly port: number | string; readonly path?: string };
  readonly tcpSocket?: { readonly port: number | string };
  readonly grpc?: { readonly port: number };
}

export interface ContainerSpec {
  readonly name: string;
  readonly image?: string;
  readonly restartPolicy?: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number; readonly protocol?: string }[];
  readonly resources?: { readonly limits?: Quantities; readonly requests?: Quantities };
  readonly startupProbe?: ProbeSpec;
  readonly readinessProbe?: ProbeSpec;
  readonly livenessProbe?: ProbeSpec;
}

export interface Taint {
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
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly (Taint & { readonly operator?: string })[];
  readonly affinity?: {
    readonly nodeAffinity?: {
      readonly requiredDuringSchedulingIgnoredDuringExecution?: { readonly nodeSelectorTerms: readonly Selector[] };
    };
  };
}

/** A host that a spec, a ConfigMap or a log line names. */
export interface Address {
  readonly host: string;
  readonly port: number | null;
}

/** A pod spec or template with its secrets redacted. Equal ones are one object. */
export interface Declared {
  readonly spec: PodSpec;
  readonly metadata?: { readonly labels?: Labels };
  /** Each with the path of its field within the spec. */
  readonly addresses: readonly (Address & { readonly path: string })[];
}

/** Any object as it is kept. */
export interface AnyObject extends KubernetesObject {
  readonly declared?: Declared;
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: { readonly conditions?: readonly Condition[]; readonly phase?: string };
}

export interface ConfigMap extends KubernetesObject {
  readonly keys: readonly string[];
  /** The start of each value, with secrets redacted. */
  readonly data: Labels;
  readonly addresses: Declared['addresses'];
}

export interface ServicePort {
  readonly name?: string;
  readonly port: number;
  readonly targetPort?: number | string;
  readonly protocol?: string;
}

export interface Service extends KubernetesObject {
  readonly spec: {
    readonly type?: string;
    readonly selector?: Labels;
    readonly clusterIP?: string;
    readonly externalName?: string;
    readonly loadBalancerClass?: string;
    readonly internalTrafficPolicy?: string;
    readonly ports?: readonly ServicePort[];
  };
  readonly status?: { readonly loadBalancer?: { readonly ingress?: readonly object[] } };
}

export interface PolicyPeer {
  readonly podSelector?: Selector;
  readonly namespaceSelector?: Selector;
  readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] };
}

export interface PolicyRule {
  readonly from?: readonly PolicyPeer[];
  readonly to?: readonly PolicyPeer[];
  readonly ports?: readonly { readonly port?: number | string; readonly endPort?: number; protocol?: string }[];
}

export interface NetworkPolicy extends KubernetesObject {
  readonly spec: {
    readonly podSelector?: Selector;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly PolicyRule[];
    readonly egress?: readonly PolicyRule[];
  };
}

export interface Binding extends KubernetesObject {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly kind: string; readonly name: string; readonly namespace?: string }[];
}
