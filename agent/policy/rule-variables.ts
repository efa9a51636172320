/**
 * The variables of rule conditions and their CEL types. A policy that uses any other variable fails to load. Only facts
 * that the agent collects itself are listed, never text from logs, tickets or LLMs.
 */
export const ruleVariables = {
  action: { name: 'string', risk: 'string', reversible: 'bool', capacity: 'string' },
  target: {
    kind: 'string',
    id: 'string',
    role: 'string',
    namespace: 'string',
    workload: 'string',
    holdsData: 'bool',
    node: 'string',
    zone: 'string',
    site: 'string',
    state: 'string',
    healthy: 'bool',
    labels: 'map<string, string>',
  },
  plan: {
    playbook: 'string',
    origin: 'string',
    evidence: 'string',
    generic: 'bool',
    targets: 'double',
    to: 'double',
    change: 'double',
    bytes: 'double',
  },
  incident: { severity: 'double' },
  diagnosis: { cause: 'string', confidence: 'double', signals: 'double' },
  data: { ageMs: 'double' },
  cluster: { id: 'string', unhealthyRatio: 'double' },
  rehearsal: { status: 'string', recoversAlone: 'double', sparedMs: 'double' },
  record: { succeeded: 'double', failed: 'double', lowerBound: 'double' },
  errorBudget: { ratio: 'double' },
} as const;

/**
 * The values that rule conditions can read about one action. `plan.to` and `plan.change` are NaN if the action sets no
 * count.
 */
export interface PolicyRuleVariableValues {
  readonly action: {
    readonly name: string;
    readonly risk: string;
    readonly reversible: boolean;
    /** Whether the action adds capacity (`gives`), removes it (`takes`), or `neither`. */
    readonly capacity: string;
  };
  readonly target: TargetFacts;
  readonly plan: {
    readonly playbook: string;
    readonly origin: string;
    /** What the guard has proven, or `none`. */
    readonly evidence: string;
    readonly generic: boolean;
    readonly targets: number;
    readonly to: number;
    readonly change: number;
    /** The memory limit or volume size that the action sets; NaN if it sets neither. */
    readonly bytes: number;
  };
  readonly incident: { readonly severity: number };
  readonly diagnosis: { readonly cause: string; readonly confidence: number; readonly signals: number };
  readonly data: { readonly ageMs: number };
  readonly cluster: { readonly id: string; readonly unhealthyRatio: number };
  /**
   * The twin's result. `sparedMs` is the median SLO violation or outage time that the plan avoids; NaN if it was not
   * rehearsed.
   */
  readonly rehearsal: { readonly status: string; readonly recoversAlone: number; readonly sparedMs: number };
  readonly record: { readonly succeeded: number; readonly failed: number; readonly lowerBound: number };
  readonly errorBudget: { readonly ratio: number };
  /**
   * Whether a name in a rule matches the target's id in `field`, allowing short names such as `worker` for
   * `east/worker`. If absent, only the full id matches.
   */
  readonly isCalled?: (field: TargetIdField, name: string) => boolean;
}

/** Target fields that hold an id, which a policy may shorten to its last segments. */
export const targetIdFields = ['id', 'workload', 'node', 'zone', 'site'] as const;
export type TargetIdField = (typeof targetIdFields)[number];

export interface TargetFacts {
  readonly kind: string;
  readonly id: string;
  readonly role: string;
  readonly namespace: string;
  readonly workload: string;
  /** Whether anything that the action reaches may hold data. */
  readonly holdsData: boolean;
  readonly node: string;
  readonly zone: string;
  readonly site: string;
  readonly state: string;
  readonly healthy: boolean;
  readonly labels: Readonly<Record<string, string>>;
}
