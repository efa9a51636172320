/* What a scheduler considers when it places an instance, in terms that name no engine (docs/adr/0068). */

export interface LabelRule {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
  readonly values?: readonly string[];
}

/** A node matches if it meets all rules of any one list. */
export type NodeChoice = readonly (readonly LabelRule[])[];

/** The key under which rules refer to the engine's name of a node. */
export const nodeNameKey = 'metadata.name';

/** Other instances, counted by the value that their nodes have for the label `topologyKey`. */
export interface PeerRule {
  readonly topologyKey: string;
  /** Null for all namespaces. */
  readonly namespaces: readonly string[] | null;
  readonly labels: readonly LabelRule[];
}

export interface SpreadRule extends PeerRule {
  readonly maxSkew: number;
  readonly minDomains: number;
  /** Whether nodes that the instance does not select, or whose taints it does not tolerate, are left out of the count. */
  readonly honorsSelector: boolean;
  readonly honorsTaints: boolean;
}

/** In a toleration, an absent field matches any value. */
export interface Taint {
  readonly key?: string;
  readonly value?: string;
  readonly effect?: string;
}

/** The hard constraints on the node of an instance's replacement. */
export interface Placement {
  readonly namespace: string;
  /** By resource name, in the units of `NodeScheduling.allocatable`. */
  readonly requests: Readonly<Record<string, number>>;
  readonly nodes?: NodeChoice;
  /** For each volume that cannot be attached everywhere, the nodes that can attach it. */
  readonly volumeNodes?: readonly NodeChoice[];
  readonly tolerations?: readonly Taint[];
  readonly hostPorts?: readonly string[];
  readonly affinity?: readonly PeerRule[];
  readonly antiAffinity?: readonly PeerRule[];
  readonly spread?: readonly SpreadRule[];
  /** The instance only fills spare room: others displace it, and it may stay pending. */
  readonly isExpendable?: true;
  /** A constraint that cannot be read or evaluated, by the engine's name for it. */
  readonly unchecked?: string;
}

export interface NodeScheduling {
  readonly name: string;
  readonly allocatable: Readonly<Record<string, number>>;
  readonly taints: readonly Taint[];
  /** The node may run instances that the agent does not watch. */
  readonly isPartlyWatched?: true;
}

type Labels = Readonly<Record<string, string>>;

export function matchesLabelRules(rules: readonly LabelRule[], labels: Labels): boolean {
  return rules.every(({ key, operator, values = [] }) => {
    if (!Object.hasOwn(labels, key)) return operator === 'NotIn' || operator === 'DoesNotExist';
    if (operator === 'Gt') return Number(labels[key]) > Number(values[0]);
    if (operator === 'Lt') return Number(labels[key]) < Number(values[0]);
    if (operator === 'In' || operator === 'NotIn') return values.includes(labels[key]!) === (operator === 'In');
    return operator === 'Exists';
  });
}

export function matchesNodeChoice(choice: NodeChoice, labels: Labels): boolean {
  return choice.some((rules) => matchesLabelRules(rules, labels));
}

export function isTaintTolerated(taint: Taint, tolerations: readonly Taint[]): boolean {
  const fields = ['key', 'value', 'effect'] as const;
  return tolerations.some((toleration) =>
    fields.every((field) => toleration[field] === undefined || toleration[field] === (taint[field] ?? '')),
  );
}

/** Keeps a sum of fractions of a core from exceeding a node that it fills exactly. */
export const fullLoad = 1 + 1e-12;

/** The requested share of the scarcest resource that an instance needs, if it ran on a node beside `others`. */
export function nodeLoadWith(
  { requests }: Pick<Placement, 'requests'>,
  allocatable: NodeScheduling['allocatable'],
  others: readonly { readonly placement: Placement }[] = [],
): number {
  const shares = Object.entries(requests).map(([resource, amount]) => {
    const used = others.reduce((sum, { placement }) => sum + (placement.requests[resource] ?? 0), 0);
    return (used + amount) / (allocatable[resource] ?? 0);
  });
  return Math.max(...shares);
}
