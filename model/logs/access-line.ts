import { withoutColourCodes } from '../strings/colour-codes.ts';
import { noAnswerStatus } from '../telemetry/results.ts';

/** What a server's log line says of a request: that it began, how it was answered, or both. */
export interface RequestLine {
  readonly format: string;
  /** What joins the lines of one request, such as a request id or the tags of Rails. */
  readonly id?: string | undefined;
  readonly method?: string | undefined;
  /** With its query. */
  readonly path?: string | undefined;
  /** Undefined if the format has none. */
  readonly userAgent?: string | undefined;
  /** The caller's address, without its port. */
  readonly client?: string | undefined;
  /** Undefined in the line that announces a request. */
  readonly status?: number | undefined;
}

/** One answer in a server's access log. */
export interface AccessLine extends RequestLine {
  readonly status: number;
}

/** The format of JSON and logfmt lines. Unlike the others, a program may write it for some of its requests only. */
export const fieldsFormat = 'fields';

const verb = '(?<method>GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)';
const target = String.raw`(?:https?://[^/\s]+)?(?<path>/\S*)`;
const request = String.raw`"(?<method>[A-Z]{3,9}) ${target}(?: (?:HTTP/)?[\d.]+)?"`;
const quoted = String.raw`(?:[^"\\]|\\.)*`;
const status = String.raw`(?<status>\d{3})`;
/** A time, a level and a logger's name. A client's text would come after a quote or a slash. */
const prefix = String.raw`^(?:[^\s"/]+ +){0,6}`;
const railsPrefix = String.raw`^(?:[A-Z], \[[^\]]*\] +\w+ -- \w*: )?(?<id>(?:\[[^\]]*\] )*)`;
const phoenixPrefix = String.raw`^(?:[\d:.]+ )?(?:request_id=(?<id>\S+) )?\[info\] +`;
const istioEnd = String.raw`(?: "[^"]*" "[^"]*" "[^"]*" (?<cluster>\S+) \S+ \S+ (?<peer>\S+))?`;

/** Each is anchored, so that it takes the status from its place, and never from a text that a client sent. */
const textFormats = (
  [
    [
      'gin',
      String.raw`^\[GIN\] [^|]*\| *${status} *\|[^|]*\| *(?<client>[^|\s]*)[^|]*\| *${verb} +"?(?<path>/[^"\s]*)`,
    ],
    [
      'haproxy',
      String.raw`^(?:(?<client>[\d.]+:\d+) )?[^"{]*?\] \S+ \S+/\S+ (?:-?\d+/){4}\+?\d+ (?<status>\d{3}|-1) [^"]*${request}`,
    ],
    [
      'envoy',
      String.raw`^\[\d{4}-[\d-]+T[^\]]*\] ${request} (?<status>\d{3}|0) [A-Z,-]+ (?:\S+ \S+ "[^"]*" )?[\d -]+"(?<forwardedFor>[^"]*)" "(?<userAgent>[^"]*)"${istioEnd}`,
    ],
    // nginx, Apache, Traefik, gunicorn, uvicorn, werkzeug and Django. A client's log has the server's URL before the request.
    [
      'common',
      String.raw`^(?:(?:INFO: +)?(?<client>[\da-f.:]+) )?[^"]*(?=")(?<!://\S+ )${request} ${status}\b(?: \S+ "${quoted}" "(?<userAgent>${quoted})")?`,
    ],
    // Synapse, and custom formats of nginx. A number after another may be a size.
    [
      'status-first',
      String.raw`^[^"]*(?= \d{3}!? ")(?<!\s[\d.]+|://\S+) (?<status>[1-5]\d\d)!? ${request}(?: "(?<userAgent>${quoted})")?`,
    ],
    ['morgan', String.raw`${prefix}${verb} (?<path>/\S*) (?:HTTP/[\d.]+ )?${status}(?: |$)`],
    ['serilog', String.raw`${prefix}HTTP "?${verb}"? "?(?<path>/[^"\s]*)"? responded ${status} in \d`],
    ['aspnet', String.raw`${prefix} *Request finished HTTP/[\d.]+ ${verb} ${target} (?:\S+ \S+ )?- ${status} `],
    ['chi', String.raw`^[^"]*${request} from (?<client>\S+) - ${status} \d+B in `],
    ['fiber', String.raw`^[\d:]+ \| *${status} *\|[^|]*\| *(?<client>[^|\s]*)[^|]*\| *${verb} *\| *(?<path>/\S*)`],
    ['uwsgi', String.raw`^\[pid: [^/]*/[^/]*\] ${verb} (?<path>/\S*) => generated [^(]*\(HTTP/[\d.]+ ${status}\)`],
    ['tornado', String.raw`${prefix}(?:\S*:)?${status} ${verb} (?<path>/\S*) \((?<client>\S+)\) [\d.]+ms`],
    // Gitea and Forgejo. The date and the place in the source have slashes.
    [
      'gitea',
      String.raw`^(?:[\d/]+ [\d:.]+ )?(?:\S+ )?(?:\[[A-Z]\] )?(?:\[[\w-]+\] )?router: completed +${verb} +(?<path>/\S*) for (?<client>\S+), ${status} `,
    ],
    ['phoenix', String.raw`${phoenixPrefix}Sent ${status} in \d`],
    ['phoenix', String.raw`${phoenixPrefix}${verb} (?<path>/\S*)$`],
    ['rails', String.raw`${railsPrefix}Completed ${status} [A-Za-z -]* in \d`],
    ['rails', String.raw`${railsPrefix}Started ${verb} "(?<path>/[^"]*)" for (?<client>\S*)`],
  ] as const
).map(([format, pattern]) => ({ format, pattern: new RegExp(pattern) }));

/** Whole names, in lower case and without separators. A request's headers and parameters may be called `status` too. */
const fieldNames = {
  status: /^(http)?(res|resp|response|downstream|request(?=status$))?(status|statuscode|code)$/,
  /** Only in these does 0 or null mean that there was no answer. A plain `code` of 0 is often a success. */
  sentStatus: /^(http)?((res|resp|response|downstream)(status|statuscode|code)|status|statuscode)$/,
  responseStatus: /^(http)?(res|resp|response)(status|statuscode|code)$/,
  path: /^(http)?(req|request|xenvoyorigin(al)?)?(path|uri|url|urlpath|originalurl|target|route)$/,
  method: /^(http)?(req|request)?method$/,
  userAgent: /^(http)?(req|request)?(headers)?(useragent(original)?|ua)0?$/,
  client: /^(http)?(req|request)?((client|remote)(ip|addr|address|host)|client|ip)$/,
  message: /^(request|msg|message|log)$/,
  id: /^(http|x)?(req|request|correlation)id$/,
  cluster: /^upstreamcluster$/,
  forwardedFor: /^xforwardedfor$/,
  peer: /^downstreamremoteaddress$/,
};
const nestingMax = 3;
const pair = new RegExp(
  String.raw`(?:^|[\s{,](?=")|\s)"?([\w.-]+)"?(?:=|: ?)(?:"(${quoted})"|(\d+(?=[,}])|(?<==)[^\s"]+|[^\s"{=]+(?!\S)))|"${quoted}"`,
  'g',
);
const requestInText = new RegExp(String.raw`\b${verb} (?<path>/[^\s"]*)`);

/** Of a longer line, both ends are read: its status may follow a long URL, or a large header. */
const charsMax = { head: 32_768, tail: 8_192, word: 200, text: 2_000 };

type Field = readonly [name: string, value: string];
type Groups = Readonly<Record<string, string | undefined>>;

/** Undefined for any other line, and for what a client logs of its own calls. */
export function parseRequestLine(event: string): RequestLine | undefined {
  if (!/\/|Completed |Sent |status/i.test(event)) return undefined;
  const whole = messageLineOf(event);
  const text = whole.length > charsMax.text ? withShortWords(whole) : whole;
  const line = parseText(text);
  if (line !== undefined) return line ?? undefined;
  if (!/status|code|HTTP\/|(req(uest)?|correlation)[._-]?id|responded/i.test(whole)) return undefined;
  return parseFields(jsonFieldsOf(whole) ?? [...pairsOf(text), ['message', text]]) ?? undefined;
}

/** Whether a line is an answer by itself. A status among other fields is one only with the path of its request. */
export const isAccessLine = (line: RequestLine): line is AccessLine =>
  line.status !== undefined && (line.path !== undefined || line.format !== fieldsFormat);

export function parseAccessLine(event: string): AccessLine | undefined {
  const line = parseRequestLine(event);
  return line && isAccessLine(line) ? line : undefined;
}

/** The first line of an event, without colours. The console logger of .NET puts the message on the last. */
function messageLineOf(event: string): string {
  const { head, tail } = charsMax;
  const ends = event.length > head + tail ? event.slice(0, head) + event.slice(-tail) : event;
  const lines = withoutColourCodes(ends).split('\n');
  const [first = ''] = lines;
  return first.endsWith('Microsoft.AspNetCore.Hosting.Diagnostics[2]') ? (lines.at(-1) ?? '') : first;
}

/** Shortens URLs, cookies and tokens, so that the patterns see the whole line and still read a bounded text. */
const withShortWords = (text: string): string =>
  text.replace(/[^\s"\\]+/g, (word) => word.slice(0, charsMax.word)).slice(0, charsMax.text);

/** Null for a call that the workload made itself. */
function parseText(text: string): RequestLine | null | undefined {
  for (const { format, pattern } of textFormats) {
    const groups = pattern.exec(text)?.groups;
    if (groups) return requestLineOf(format, groups);
  }
  return undefined;
}

function requestLineOf(format: string, groups: Groups): RequestLine | null {
  if (isOutgoingCall(groups)) return null;
  const [id, method, path, userAgent, peer] = (['id', 'method', 'path', 'userAgent', 'client'] as const).map((name) =>
    groups[name]?.slice(0, charsMax.word),
  );
  const client = peer?.replace(/^\[(.*)\]:\d+$|^([^:]*):\d+$/, '$1$2') || undefined;
  const number = Number.parseInt(groups.status ?? '', 10);
  const answered = number > 0 ? number : noAnswerStatus;
  return { format, id, method, path, userAgent, client, status: groups.status === undefined ? undefined : answered };
}

/**
 * Istio's sidecar also logs the calls that its pod makes. A gateway's requests are `outbound` too, and are its work;
 * only a gateway appends its peer's address to `X-Forwarded-For`.
 */
function isOutgoingCall({ cluster = '', forwardedFor = '', peer = '' }: Groups): boolean {
  if (!/^(outbound\||(Passthrough|BlackHole)Cluster)/.test(cluster)) return false;
  return forwardedFor.split(',').at(-1)?.trim() !== peer.replace(/^\[|\]?:\d+$/g, '');
}

function parseFields(fields: readonly Field[]): RequestLine | null | undefined {
  const named = fields.map(([name, value]) => ({ name: name.toLowerCase().replace(/[._-]/g, ''), value }));
  const field = (key: keyof typeof fieldNames, form = /^/) =>
    named.find(({ name, value }) => fieldNames[key].test(name) && form.test(value))?.value;
  const message = withShortWords(field('message', /\//) ?? '');
  const inMessage = requestInText.exec(message)?.groups;
  const method = field('method') ?? inMessage?.method;
  const noAnswer = method && (field('sentStatus', /^(0+|-1)$/) ?? field('responseStatus', /^null$/));
  const status = field('status', /^[1-5]\d\d\b/) ?? noAnswer;
  const inText = status === undefined ? parseText(message) : undefined;
  if (inText !== undefined) return inText;
  // A server logs the path that it was asked for; a client logs a whole URL.
  const path = field('path', /^\//) ?? inMessage?.path;
  const id = field('id');
  const isWhole = path !== undefined && status !== undefined;
  const isPart = path === undefined ? status !== undefined && field('path') === undefined : method !== undefined;
  if (!isWhole && !(isPart && id !== undefined)) return undefined;
  const route = { cluster: field('cluster'), forwardedFor: field('forwardedFor'), peer: field('peer') };
  const caller = { userAgent: field('userAgent'), client: field('client') };
  return requestLineOf(fieldsFormat, { id, method, path, status, ...caller, ...route });
}

/** The object may follow a prefix, as in Caddy's console format. */
function jsonFieldsOf(text: string): Field[] | undefined {
  const start = text.indexOf('{"');
  if (start < 0 || !text.endsWith('}') || !/^(?:[^"={]*\s)?$/.test(text.slice(0, start))) return undefined;
  try {
    return flatten(JSON.parse(text.slice(start)), '', 0);
  } catch {
    // The caller reads it as pairs instead.
    return undefined;
  }
}

function flatten(value: unknown, name: string, depth: number): Field[] {
  if (typeof value !== 'object' || value === null) return [[name, String(value)]];
  if (depth > nestingMax) return [];
  return Object.entries(value).flatMap(([key, part]) => flatten(part, name + key.slice(0, charsMax.word), depth + 1));
}

const pairsOf = (text: string): Field[] =>
  [...text.matchAll(pair)].flatMap(([, name, inQuotes, bare]) =>
    name ? [[name, inQuotes ?? bare ?? ''] as const] : [],
  );
