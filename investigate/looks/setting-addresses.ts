import { isIP } from 'node:net';
import { type LookTarget, linesOf, rowsOf, shell } from './look-target.ts';

/** A host that an environment variable names. */
export interface SettingAddress {
  readonly variable: string;
  readonly host: string;
  readonly port: number | undefined;
}

/** Variables whose addresses are not called over TCP: lists of callers, the program's own address, and UDP sinks. */
const notCalled = [
  'NO_PROXY|ALLOWED|TRUSTED|ORIGIN|CORS|LISTEN|BIND|ADVERTI|PUBLIC|REDIRECT|VIRTUAL_HOST|^HOST(NAME)?$',
  'DOWNLOAD|STATSD|SYSLOG|JAEGER_AGENT',
  // Kubernetes sets these for every Service of the namespace, whether or not the program uses it.
  '_PORT(_[0-9]+_[A-Z_]+)?$',
].join('|');

/**
 * Prints `address VARIABLE SCHEME HOST[:PORT]`, so that no user name, password, path or query leaves the container.
 * If an `@` follows what looks like the host, that "host" may be a part of a password, and the URL is skipped.
 * Base images keep the URLs of the archives that they were built from; those are skipped too.
 */
const program = String.raw`
function show(scheme, list, port,   hosts, n, i) {
  n = split(list, hosts, /[, ]+/)
  for (i = 1; i <= n; i++) {
    if (hosts[i] !~ /:[0-9]+$/ && port ~ /^[0-9]+$/) hosts[i] = hosts[i] ":" port
    if (hosts[i] ~ /^([A-Za-z0-9_.-]+|\[[0-9a-fA-F:]+\])(:[0-9]+)?$/) print "address", name, scheme, hosts[i]
  }
}
function field(text, keys) {
  if (!match(";" tolower(text), "[; ](" keys ")=[^; ]+")) return ""
  text = substr(text, RSTART, RLENGTH - 1); sub(/^[^=]*=/, "", text); return text
}
function urls(value,   parts, n, i, scheme, rest, hosts) {
  n = split(value, parts, /:\/\//)
  for (i = 2; i <= n && parts[i - 1] !~ /[?]/; i++) {
    scheme = tolower(parts[i - 1]); sub(/.*[^a-z0-9+]/, "", scheme)
    rest = parts[i]
    if (i < n && !sub(/[,; ]+[A-Za-z0-9+:_]+$/, "", rest) && rest !~ /[?]/) return
    hosts = rest; sub(/[\/?#; "].*/, "", hosts)
    if (index(substr(rest, length(hosts) + 1), "@")) { print "unclear", name; return }
    sub(/.*@/, "", hosts)
    if (rest !~ /\/.*[.](gz|xz|bz2|tgz|zip|asc|py|sh|jar|deb|rpm)$/) show(scheme, hosts)
  }
}
BEGIN {
  for (name in ENVIRON) {
    key = toupper(name); value = ENVIRON[name]
    if (key ~ /${notCalled}/ || name !~ /^[A-Za-z0-9_.-]+$/ || length(value) > 2000) continue
    if (key ~ /_SERVICE_HOST$/ && value ~ /^[0-9.]+$|:.*:/) continue
    if (key ~ /PASS|PWD|SECRET|TOKEN|KEY|CREDENTIAL/ && key !~ /(URL|URI|DSN|HOST|ADDR|ENDPOINT)$/) continue
    port = name; sub(/(HOSTNAME|HOSTS?|SERVERS?|ADDR(ESS)?|SEEDS)$/, "PORT", port)
    port = port != name && (port in ENVIRON) ? ENVIRON[port] : ""
    if (index(value, "://")) urls(value)
    else if (match(value, /@tcp[(][^)]+[)]\//)) show("mysql", substr(value, RSTART + 5, RLENGTH - 7))
    else if (key ~ /DSN|CONN|URL|URI/ && field(value, "host|server") != "") {
      hosts = field(value, "host|server"); sub(/^tcp:/, "", hosts); sub(/,/, ":", hosts)
      show("-", hosts, field(value, "port"))
    } else if (key ~ /(HOST|HOSTNAME)$/ && value !~ /[ @]/ || port != "" && value !~ /@/) show("-", value, port)
    else if (key ~ /HOST|ADDR|SERVER|ENDPOINT|BROKER|UR[LI]|NODES|PEERS|SEEDS|TARGET|UPSTREAM|BACKEND|PROXY/ &&
      value ~ /^([^ ,@]+:[0-9]+[, ]*)+$/) show("-", value)
  }
  print "end"
}`;

/** The port of a URL that has none, by its scheme. In `postgresql+asyncpg`, the first word decides. */
const defaultPorts = new Map(
  Object.entries({
    80: ['http', 'ws'],
    443: ['https', 'wss'],
    25: ['smtp'],
    465: ['smtps'],
    389: ['ldap'],
    636: ['ldaps'],
    1433: ['sqlserver', 'mssql'],
    1883: ['mqtt'],
    3306: ['mysql', 'mysql2', 'mariadb'],
    5432: ['postgres', 'postgresql'],
    5671: ['amqps'],
    5672: ['amqp', 'pyamqp'],
    6379: ['redis', 'rediss', 'valkey'],
    27017: ['mongodb'],
  }).flatMap(([port, schemes]) => schemes.map((scheme) => [scheme, Number(port)] as const)),
);

const addressRow = /^address ([\w.-]{1,100}) (\S*) (?:\[([\da-f:]+)]|(\w[\w.-]{0,252}))(?::(\d{1,5}))?$/i;

/** The addresses in the container's variables, and the variables whose URL cannot be split safely. */
export async function settingAddressesOf(target: LookTarget) {
  const lines = await linesOf(target, shell('exec awk "$1"', program), /^end$/);
  const addresses = rowsOf(lines, addressRow).flatMap(([variable = '', scheme = '', ipv6, name, given]) => {
    const host = (ipv6 ?? name ?? '').toLowerCase();
    const port = given ? Number(given) : defaultPorts.get(scheme.replace(/\+.*/, ''));
    const isHost = !/^(0\.0\.0\.0|::|true|false|\d+)$/.test(host) && !/udp|unix|statsd|\+srv/.test(scheme);
    // Without a port, `s3://bucket` or `file://name` names no host.
    const isCalled = port === undefined ? scheme === '-' : port > 0 && port < 2 ** 16;
    return isHost && isCalled ? [{ variable, host, port } satisfies SettingAddress] : [];
  });
  addresses.sort((a, b) => a.variable.localeCompare(b.variable, 'en'));
  return {
    addresses: [...Map.groupBy(addresses, ({ host, port }) => `${host} ${port}`).values()].map(([first]) => first!),
    unclear: rowsOf(lines, /^unclear ([\w.-]{1,100})$/).flat(),
  };
}

/** The id of a service that the agent does not watch. Redaction hides IP addresses, so the variable names those. */
export const outsideIdOf = ({ variable, host, port }: SettingAddress): string =>
  `outside/${isIP(host) ? variable : host}${port === undefined ? '' : `:${port}`}`;
