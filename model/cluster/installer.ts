/** Turns what `init` has written into a file that installs the agent inside the scanned cluster. */
export interface Installer {
  readonly fileName: string;
  readonly namespaces: readonly string[];
  /** Those with workloads that belong neither to the cluster itself nor to its monitoring. */
  readonly applicationNamespaces: readonly string[];
  /** The `ownLimits.memory` that the installed agent has unless its owner changes the file. */
  readonly memoryBytes: number;
  prepare(request: InstallRequest): Installation;
}

export interface InstallRequest {
  /** Where the result will be written. */
  readonly file: string;
  readonly configText: string;
  readonly policyText: string;
  /** By name. */
  readonly profileTexts: Readonly<Record<string, string>>;
  readonly writeNamespaces: readonly string[];
  /** The integration to add, without its `url`, if the cluster has one metrics server; null if none is wanted. */
  readonly impliedMetrics: { readonly kind: string } | null;
  /** The environment variable with the model's API key; null without a model. */
  readonly keyVariable: string | null;
}

export interface Installation {
  readonly text: string;
  readonly command: string;
  readonly notes: readonly string[];
}

/** What an engine needs to describe a service that keeps the agent running on the engine's own machine. */
export interface AgentServiceRequest {
  /** Where the result will be written. */
  readonly file: string;
  /** The folder that holds the configuration, the policy and the state. */
  readonly folder: string;
  readonly configFile: string;
  readonly clusterId: string;
  /** The agent's version, which is the tag of its image. */
  readonly version: string;
  /** The names of the environment variables to pass on to the agent. */
  readonly variables: readonly string[];
}

/** What `homeostat review` decides, as the files beside the configuration have it. */
export interface ReviewedSettings {
  /** The content of `commands.yaml`, as it is written. */
  readonly commands: object;
  /** The workloads in which accepted commands run. */
  readonly execWorkloads: readonly string[];
  /** The Secrets of the accepted commands. */
  readonly secrets: readonly { readonly secret: string; readonly key: string }[];
  /** The policy's rules for the accepted repairs. */
  readonly rules: readonly object[];
  /** Without those that `init` guessed. */
  readonly roles: Readonly<Record<string, string>>;
  /** The entries of `slis` that are probes, as they are written. */
  readonly probes: readonly { readonly workload: string; readonly probe: object }[];
  /** The keys of the configuration that only the review writes. */
  readonly records: Readonly<Record<string, object | undefined>>;
  /** By name. */
  readonly profileTexts: Readonly<Record<string, string>>;
}

/** Asks for the file of an `Installer` with the decisions of a review in it. */
export interface CopyUpdate {
  readonly file: string;
  readonly text: string;
  readonly before: ReviewedSettings;
  readonly after: ReviewedSettings;
}
