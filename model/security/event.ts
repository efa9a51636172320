/**
 * How far the origin of a security event can be trusted.
 * - `kernel`: measured by the kernel, or attributed by journald's trusted fields.
 * - `api-server`: from the API server's audit log.
 * - `text`: anyone could have written it, so it can page but never justifies an action.
 */
export const eventProvenances = ['kernel', 'api-server', 'text'] as const;
export type EventProvenance = (typeof eventProvenances)[number];

/**
 * One log line about a failed login. An attempt may log several lines, so the detector counts attempts per connection.
 */
export interface LoginFailure {
  readonly type: 'login-failure';
  /** A canonical IP address, or a host name where sshd or PAM logged one. */
  readonly address: string;
  readonly port: number | null;
  /** The process that served the connection. */
  readonly pid: string | null;
  /** The account name, chosen by the client. Null if the line names none. */
  readonly account: string | null;
  /** False if the log line says that the account does not exist. */
  readonly accountExists: boolean;
  /**
   * The kind of log line.
   * - `attempt`: sshd rejected one password.
   * - `challenge`, `challenge-error`: sshd's two lines for a rejected keyboard-interactive answer.
   * - `key`: sshd rejected one key; the client may have another.
   * - `exhausted`: the connection reached `MaxAuthTries`.
   * - `pam`: one PAM module failed; the next may succeed.
   * - `pam-more`: PAM's count of further failures.
   * - `connection`: the connection failed to authenticate; a wrong key logs only this.
   */
  readonly line: 'attempt' | 'pam' | 'pam-more' | 'connection' | 'challenge' | 'challenge-error' | 'key' | 'exhausted';
  /** The PAM module that wrote the line. */
  readonly module?: string;
  readonly count: number;
}

export interface LoginSuccess {
  readonly type: 'login-success';
  readonly address: string;
  readonly port: number | null;
  readonly pid: string | null;
  readonly account: string;
  /** `password`, `publickey`, `keyboard-interactive/pam`. */
  readonly method: string;
  /** The fingerprint of the public key. */
  readonly key?: string;
}

/** A connection ended before a login. Alone it is no failure: health checks do the same. */
export interface ConnectionEnd {
  readonly type: 'connection-end';
  readonly address: string;
  readonly port: number | null;
  readonly pid: string | null;
}

/** A login from before the agent started. It only shows who the users are. */
export interface PastLogin {
  readonly type: 'past-login';
  readonly address: string;
  readonly account: string;
  readonly key?: string;
  readonly atMs: number;
}

export interface AccountChange {
  readonly type: 'account-change';
  readonly change: 'created' | 'added-to-group' | 'password-changed';
  readonly account: string;
  readonly group: string | null;
  readonly uid: number | null;
  readonly shell: string | null;
}

export interface SudoUse {
  readonly type: 'sudo';
  readonly account: string;
  readonly command: string;
  readonly isRefused: boolean;
}

/** A request to the Kubernetes API that succeeded and matters for security. */
export interface ApiRequest {
  readonly type: 'api-request';
  readonly action: 'admin-binding' | 'privileged-pod' | 'exec';
  /** The request's `auditID`. The audit log repeats it for each stage of the request. */
  readonly id: string;
  /** Who authenticated, not whom they impersonated. */
  readonly user: string;
  /** Whom `user` acted as, as an access proxy does for its users. */
  readonly impersonated?: string;
  /**
   * The address of the connection's peer. The other addresses in an audit event are not used, because the client can
   * forge them.
   */
  readonly address: string | null;
  readonly object: { readonly kind: string; readonly namespace: string | null; readonly name: string };
  /**
   * Depending on `action`: the subjects that were made admins, the pod's privileged settings, or the executed command.
   */
  readonly details: readonly string[];
}

/** An alert of a runtime security tool such as Falco. */
export interface RuntimeAlert {
  readonly type: 'runtime-alert';
  readonly rule: string;
  /** As in syslog: 0 is emergency, 7 debug. */
  readonly priority: number;
  readonly output: string;
  readonly host: string | null;
  readonly pod: { readonly namespace: string; readonly name: string } | null;
  readonly account: string | null;
}

/** The mean CPU use of one unit since its last report. Report every unit that uses CPU, at each poll. */
export interface CpuUse {
  readonly type: 'cpu-use';
  readonly unit: string;
  /** CPU use in cores; 1 means one fully busy core. */
  readonly cores: number;
  /** A timer, cron or the package manager started the unit, which explains its CPU use. */
  readonly isJob?: boolean;
}

/** Bytes sent to one address since the last report; not a running total. */
export interface EgressVolume {
  readonly type: 'egress';
  readonly destination: string;
  readonly bytes: number;
  readonly unit: string | null;
}

/** Shows that a security source is working when it has no events to report. */
export interface SecurityHeartbeat {
  readonly type: 'heartbeat';
}

export type SecurityEvent =
  | LoginFailure
  | LoginSuccess
  | ConnectionEnd
  | PastLogin
  | AccountChange
  | SudoUse
  | ApiRequest
  | RuntimeAlert
  | CpuUse
  | EgressVolume
  | SecurityHeartbeat;
