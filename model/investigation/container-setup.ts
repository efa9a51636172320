/** How a container is set up, as its engine tells without running anything in it. */
export interface ContainerSetup {
  /** Lines without secrets. */
  readonly settings: readonly string[];
  /** The user and command line of each process, unredacted. Empty if the engine does not list them. */
  readonly processes: readonly string[];
  /** Its mounted configuration files, unredacted. */
  readonly files: readonly { readonly path: string; readonly text: string }[];
  /** Which of `generalTools` it has. Absent if the engine cannot tell. */
  readonly tools?: readonly string[];
  /** Its settings that give it power over the host, such as `privileged`. */
  readonly privileges: readonly string[];
  readonly hostMounts: readonly HostMount[];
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
