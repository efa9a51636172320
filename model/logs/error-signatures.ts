import { phrase } from '../messages/language.ts';

/** A pattern that recognizes a common error in application logs. */
export interface ErrorSignature {
  readonly id: string;
  readonly pattern: RegExp;
  /** What the error means, and what to check. */
  readonly hint: string;
  /** Relevant fields of the pod spec; the prefix `container.` means the container that logged the error. */
  readonly fields: readonly string[];
  /** A broken Service, address or NetworkPolicy can cause this error. */
  readonly isNetwork?: true;
}

const secretReferences = ['container.env.valueFrom.secretKeyRef', 'container.envFrom.secretRef.name'];
const security = ['container.securityContext', 'securityContext'];
const mounts = ['container.volumeMounts', 'volumes'];

/** Ordered from most to least specific. */
const signatures: readonly ErrorSignature[] = [
  {
    id: 'rbac',
    pattern: /is forbidden: User|cannot \w+ resource \\?"/,
    hint: phrase('The API server denies a request: grant it to the service account'),
    fields: ['serviceAccountName'],
  },
  {
    id: 'service-account-token',
    pattern: /serviceaccount\/(token|ca\.crt|namespace)|in-cluster config/i,
    hint: phrase('The service account token is not mounted: check automountServiceAccountToken'),
    fields: ['automountServiceAccountToken', 'serviceAccountName'],
  },
  {
    id: 'dns',
    pattern:
      /no such host|ENOTFOUND|EAI_AGAIN|NXDOMAIN|SERVFAIL|UnknownHost|Name or service not known|name resolution|(not|n't|cannot|unable to|failed to) (resolve|translate host)|bad address|host not found|lookup \S+( on \S+)?: |no servers could be reached/i,
    hint: phrase('A DNS lookup fails: check the host name, the DNS settings of the pod and the cluster DNS'),
    fields: ['dnsPolicy', 'dnsConfig', 'hostAliases', 'hostNetwork'],
    isNetwork: true,
  },
  {
    id: 'tls',
    pattern:
      /x509|certificate (has |is )?(expired|verify|not valid|signed by unknown)|CERT_|self.signed cert|SSLHandshake|SSL routines|PKIX|tls: |handshake fail/i,
    hint: phrase('TLS fails: check the expiry, the names and the issuer of the certificate'),
    fields: ['volumes.secret.secretName'],
  },
  {
    id: 'server-full',
    pattern: /too many (connections|clients)|remaining connection slots|max number of clients|max_user_connections/i,
    hint: phrase('The server has no connection left: shrink the pools of its clients, or raise its limit'),
    fields: [],
  },
  {
    id: 'data-damaged',
    pattern: /bad file format|(file|database|segment|index|image) is (corrupt|malformed|damaged)/i,
    hint: phrase('A data file is damaged: copy it, then repair it as the log says, or restore a backup'),
    fields: mounts,
  },
  {
    id: 'pool',
    pattern:
      /pool.{0,40}(exhausted|is full|timed? ?out|limit)|max(imum)? (number of )?(clients|connections)|Connection is not available/i,
    hint: phrase('A connection pool is exhausted: look for leaked connections or slow queries, or raise its size'),
    fields: [],
  },
  {
    id: 'authentication',
    pattern:
      /auth(entication|orization)? (failed|failure|error|required)|access denied|invalid (credentials|password|token|api.?key)|unauthori[sz]ed|not authorized|NOAUTH|WRONGPASS|login failed|token (has |is )?expired|(status|HTTP|code)\W{1,3}40[13]\b|403 Forbidden/i,
    hint: phrase('Authentication fails: check the credentials, and restart pods that hold rotated ones'),
    fields: secretReferences,
  },
  {
    id: 'disk-full',
    pattern: /no space left|ENOSPC|disk (is )?full|disk quota exceeded/i,
    hint: phrase('A disk is full: free space or enlarge the volume'),
    fields: mounts,
  },
  {
    id: 'read-only',
    pattern: /read-only file ?system|EROFS/i,
    hint: phrase('The file system is read-only: mount a writable volume at that path'),
    fields: [...security, 'container.volumeMounts', 'volumes.persistentVolumeClaim'],
  },
  {
    id: 'permissions',
    pattern: /permission denied|EACCES|EPERM|operation not permitted/i,
    hint: phrase('The process lacks a permission: check its user, its capabilities and the mode of the file'),
    fields: [...security, ...mounts],
  },
  {
    id: 'port-in-use',
    pattern: /address (already )?in use|EADDRINUSE/i,
    hint: phrase('The port is in use: the containers of a pod share their ports'),
    fields: ['containers.ports', 'hostNetwork'],
  },
  {
    id: 'memory',
    pattern: /OutOfMemory|out of memory|cannot allocate memory|MemoryError|ENOMEM/i,
    hint: phrase('The process runs out of memory: check its heap size against its limit'),
    fields: ['container.resources'],
  },
  {
    id: 'open-files',
    pattern: /too many open files|EMFILE|can't fork|unable to create (new )?native thread/i,
    hint: phrase('The process runs out of file descriptors or threads: look for a leak'),
    fields: [],
  },
  {
    id: 'variable',
    pattern:
      /(env(ironment)? ?var\w*|variable|setting).{0,60}(not set|missing|required|undefined|unset|empty)|(missing|required|undefined).{0,30}(env|variable)|KeyError|parameter not set|unbound variable|\w_\w+ (is not set|must be set|is required)/i,
    hint: phrase('A variable is missing: set it in the container'),
    fields: ['container.env', 'container.envFrom'],
  },
  {
    id: 'rate-limit',
    pattern:
      /too many requests|rate.?limit(ed| exceeded| reached)|(status|HTTP|code)\W{1,3}429\b|Throttling(Exception)?:/i,
    hint: phrase('A dependency limits the request rate: lower the rate or raise the quota'),
    fields: [],
  },
  {
    id: 'refused',
    pattern:
      /connection (refused|reset)|ECONNREFUSED|ECONNRESET|no route to host|(host|network) (is )?unreachable|E(HOST|NET)UNREACH|(can't|cannot|could not|failed to|unable to) (connect|reach)/i,
    hint: phrase('A connection is refused: check the address, and that the server listens on it'),
    fields: ['hostAliases'],
    isNetwork: true,
  },
  {
    id: 'lock',
    pattern: /deadlock (detected|found)|lock wait timeout|database is locked|could not (obtain|acquire) lock/i,
    hint: phrase('A lock cannot be acquired: find the transaction or process that holds it'),
    fields: [],
  },
  {
    id: 'timeout',
    pattern:
      /timed out|i\/o timeout|ETIMEDOUT|deadline exceeded|Timeout(Exception|Error)|(connect\w*|read|request|gateway) time-?out\b(?!\s*[=:]?\s*\d)|timeout (after|exceeded|while)/i,
    hint: phrase('A call times out: check the load of the server and the network path to it'),
    fields: ['hostAliases'],
    isNetwork: true,
  },
  {
    id: 'rejected',
    pattern: /connection to (the )?(server|database|broker) at .{1,120} failed/i,
    hint: phrase('A server rejects the connection: check the reason in its log'),
    fields: [],
  },
  {
    id: 'upstream',
    // A place in the source, such as `http.go:503`, is no status.
    pattern:
      /(status|HTTP\S*|code|returned)( error)?\W{1,3}(?<!\.[a-z]{1,5}:)5\d\d\b|\b5\d\d Server Error|\bSERVER_ERROR [a-z]|bad gateway|service unavailable|no healthy upstream|internal server error/i,
    hint: phrase('A dependency answers with server errors: check its log'),
    fields: [],
    isNetwork: true,
  },
  {
    id: 'command',
    pattern:
      /exec format error|command not found|executable file not found|sh: .*: not found|cannot find module|ModuleNotFound|ClassNotFound|(unknown|unrecognized|invalid|bad) (flag|option|argument)|flag provided but not/i,
    hint: phrase('The command does not fit the image: check the command, its arguments and the architecture'),
    fields: ['container.command', 'container.args', 'container.image'],
  },
  {
    id: 'file',
    pattern: /no such file|ENOENT|FileNotFound|(is|not) a directory|EISDIR/i,
    hint: phrase('A file is missing: check the mount paths and the keys of the mounted objects'),
    fields: mounts,
  },
];

export const errorSignatureOf = (text: string): ErrorSignature | undefined =>
  signatures.find(({ pattern }) => pattern.test(text));

/** The advice for an error that has no signature. */
export const unknownErrorHint = phrase('Resolve the error in its log');
/** The advice of every fault of a drafted profile. */
export const draftedFaultHint = phrase(
  "A drafted profile names this fault. Check the evidence against the program's manual.",
);
