export const serviceNamePattern = /^[A-Za-z0-9_][A-Za-z0-9:_.@\\-]{0,246}\.service$/;

/** `restarting`: systemd is about to start it again after an exit, or has just done so. */
export const hostServiceStates = ['running', 'exited', 'starting', 'restarting', 'failed'] as const;
/** `on-demand`: started by a socket or the bus, and may exit when idle. `task`: a timer's job, a session or the like. */
export const hostServiceKinds = ['daemon', 'on-demand', 'one-shot', 'task'] as const;
/** `listed`: restarted as an instance. `forbidden`: by a setting or a mask. `unsafe`: a restart would take more down with it. */
export const serviceRestartRules = ['allowed', 'listed', 'forbidden', 'unsafe'] as const;

/** A systemd service, socket or mount that is not stopped, whether or not the configuration lists it. */
export interface HostService {
  readonly name: string;
  /** Its other names in systemd, and the name that it had before the last update. */
  readonly aliases?: readonly string[];
  readonly state: (typeof hostServiceStates)[number];
  readonly kind: (typeof hostServiceKinds)[number];
  /** Automatic restarts since it was last started by hand. */
  readonly restarts: number;
  /** It was restarted automatically within the last hour. */
  readonly isRecycled: boolean;
  /** Changes with every start. */
  readonly run: string;
  readonly startsAtBoot: boolean;
  readonly restartRule: (typeof serviceRestartRules)[number];
  /** The packages with a pending update whose code it runs, without their architecture. */
  readonly packages: readonly string[];
}

/** An alias wins, because what is left of a renamed service may still be listed under its old name. */
export const servicesByName = (services: readonly HostService[]): ReadonlyMap<string, HostService> =>
  new Map([
    ...services.map((service) => [service.name, service] as const),
    ...services.flatMap((service) => service.aliases?.map((alias) => [alias, service] as const) ?? []),
  ]);

/** A folder that lacks the space for any update or, if it is `/boot`, for another kernel. */
export interface SpaceShortage {
  readonly folder: string;
  readonly freeBytes: number;
  readonly neededBytes: number;
}

/** Why a host must not reboot now. `detail` names the inhibitor or the kernel. */
export interface RebootObstacle {
  readonly kind: 'inhibitor' | 'no-initramfs';
  readonly detail: string;
}

/** What a rollout expects of a service, given its state before the patch. */
export interface ExpectedService extends Pick<HostService, 'name' | 'run' | 'startsAtBoot'> {
  /** Null if it restarted by itself before the patch too. */
  readonly restarts: number | null;
  readonly must: 'run' | 'not-fail' | 'nothing';
  readonly mayRestart: boolean;
}

/** A host before its patch. Units that are instances are judged as such, and are left out. */
export interface HostBaseline {
  readonly bootId: string;
  readonly couldBoot: boolean;
  readonly services: readonly ExpectedService[];
}

/** Splits a list of names, because a long text is cut off when it is shown. */
export const inLinesOfNames = (names: readonly string[]): string[][] => [
  ...Map.groupBy(names, (_, i) => Math.floor(i / 8)).values(),
];
