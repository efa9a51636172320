/** How a container is set up, as its engine tells without running anything in it. */
export interface ContainerSetup {
  /** Lines without secrets. */
  readonly settings: readonly string[];
  /** The user and command line of each process, unredacted. Empty if the engine does not list them. */
  readonly processes: readonly string[];
  /** Its mounted configuration files, unredacted. */
  readonly files: readonly ConfigFile[];
  /** A pod's containers, the main one first, or the one container of another engine. */
  readonly containers?: readonly ContainerFacts[];
  /** Which of `generalTools` it has. Absent if the engine cannot tell. */
  readonly tools?: readonly string[];
  /** Its settings that give it power over the host, such as `privileged`. */
  readonly privileges: readonly string[];
  readonly hostMounts: readonly HostMount[];
}

export interface ConfigFile {
  /** As the container sees it. */
  readonly path: string;
  readonly text: string;
  /** The same for every container that has this file: its path on the host, or its ConfigMap and key. */
  readonly source?: string;
  /** Set in a pod, unless the main container mounts it. */
  readonly container?: string;
}

/** What a command or a setting for a container must take into account. It holds no secrets. */
export interface ContainerFacts {
  /** Null unless it belongs to a pod. */
  readonly name: string | null;
  readonly image: string;
  /** Empty if only the image knows it. */
  readonly command: string;
  /** Null if only the image knows it. */
  readonly user: string | null;
  readonly mounts: readonly { readonly path: string; readonly kind: string; readonly isWritable: boolean }[];
  /** `from` names the object that holds a variable, if the container's definition does not. */
  readonly variables: readonly { readonly name: string; readonly value: string; readonly from?: string }[];
}

/** What the main program of an instance was started with. Its files are unredacted. */
export interface ProgramSetup extends Pick<ContainerSetup, 'files'> {
  readonly container: ContainerFacts;
}

/** A setup as the brief quotes it. Its files are redacted, and keep their lines. */
export interface WorkloadSetup extends Pick<ContainerSetup, 'files' | 'tools'> {
  readonly containers: readonly ContainerFacts[];
}

export interface HostMount {
  /** The path on the host. */
  readonly path: string;
  readonly isWritable: boolean;
}

export const generalTools = ['sh', 'bash', 'awk', 'curl', 'wget', 'nc', 'git', 'jq', 'python3', 'perl', 'timeout'];

/** Each of these capabilities is a known way out of a container. */
export const isHostCapability = (name: string): boolean =>
  /^(CAP_)?(ALL|SYS_(ADMIN|MODULE|RAWIO|BOOT)|DAC_READ_SEARCH|BPF)$/i.test(name);
