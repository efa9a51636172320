/**
 * The one table that says what a result means, for metrics, access logs and probes.
 * - `good`: the work was done.
 * - `bad`: the work failed, or got no answer.
 * - `denied`, `missing` and `neither` are not work: refused credentials, an unknown route, and any other mistake of a
 *   client or a step of work that is still under way. They differ because an outage can look like the first two.
 * - `unknown`: the result is not understood. It is never good.
 */
export type WorkResult = 'good' | 'bad' | 'denied' | 'missing' | 'neither' | 'unknown';

/** nginx's status for a client that gave up waiting. Envoy and Caddy log 0, HAProxy -1, and pino null. */
export const noAnswerStatus = 499;

/** A refusal for overload (429) and a request without an answer are failures of the service too. */
export function resultOfHttpStatus(status: number): WorkResult {
  if (status <= 0 || status === noAnswerStatus || status === 429) return 'bad';
  if (!(status >= 100 && status < 600)) return 'unknown';
  if (status >= 500) return 'bad';
  if (status < 400) return 'good';
  if (status === 401 || status === 403) return 'denied';
  return status === 404 || status === 405 ? 'missing' : 'neither';
}

/** In the order of their numbers. Source: "Status Codes" in the gRPC guides. */
const grpcCodes: readonly (readonly [name: string, WorkResult])[] = [
  ['ok', 'good'],
  // Every stream that its client closes ends in this way.
  ['cancelled', 'neither'],
  ['unknown', 'bad'],
  ['invalidargument', 'neither'],
  ['deadlineexceeded', 'bad'],
  ['notfound', 'neither'],
  ['alreadyexists', 'neither'],
  ['permissiondenied', 'denied'],
  ['resourceexhausted', 'bad'],
  ['failedprecondition', 'neither'],
  ['aborted', 'neither'],
  ['outofrange', 'neither'],
  ['unimplemented', 'bad'],
  ['internal', 'bad'],
  ['unavailable', 'bad'],
  ['dataloss', 'bad'],
  ['unauthenticated', 'denied'],
];
const grpcResults = new Map(grpcCodes);

/** Each is matched in lower case and without separators. The first that fits decides. */
const words: readonly (readonly [RegExp, WorkResult])[] = [
  [/^(unauthorized|forbidden)$/, 'denied'],
  [/^(client|user|validation)error$|^invalid|^badrequest$/, 'neither'],
  [/^(started|received|running|pending|(en)?queued|scheduled|skipped|(will)?retr(y|ied|ying)|cancell?ed)$/, 'neither'],
  [/^(active|waiting|delayed|inprogress|processing|submitted|snoozed?|duplicate|ignored)$/, 'neither'],
  [/^(ok|good|success(ful)?|succeed(ed)?|completed?|done|finished|processed|delivered|sent|ack(ed)?)$/, 'good'],
  // The statuses of a span, where no status means no error.
  [/^(statuscode(ok|unset)|noerror|redirection)$/, 'good'],
  [/fail|error|exception|timed?out|panic|^(err|ko|nok|notok|dead(letter(ed)?)?|dlq|crashed|killed)$/, 'bad'],
  [/^(lost|dropped|discard(ed)?|abandoned|aborted|undeliverable|unreachable|noresponse|reset|nack(ed)?)$/, 'bad'],
];

/** The protocol decides what a number means: 0 is success in gRPC, and no answer in HTTP. */
export type ResultProtocol = 'http' | 'grpc' | 'smtp' | 'unknown';

/** What a status, a class of statuses such as `5xx`, a gRPC code or a word means. */
export function resultOfValue(value: string, protocol: ResultProtocol): WorkResult {
  const text = value.slice(0, 200).toLowerCase();
  if (text.startsWith('grpc:')) return resultOfValue(text.slice('grpc:'.length), 'grpc');
  if (protocol === 'grpc' && /^\d\d?$/.test(text)) return grpcCodes[Number(text)]?.[1] ?? 'unknown';
  if (protocol === 'http' && /^(0+|-1)$/.test(text)) return resultOfHttpStatus(0);
  if (protocol === 'http' && /^[1-5]$/.test(text)) return resultOfValue(`${text}xx`, protocol);
  const [, hundreds, rest] = /^([1-5])(\d\d|xx)(?: [a-z ]+)?$/.exec(text) ?? [];
  // In mail, 4xx is the server's own temporary failure (RFC 5321, 4.2.1).
  if (hundreds === '4' && protocol === 'smtp') return 'bad';
  // Most of the class 4xx is 404.
  if (hundreds !== undefined) return resultOfHttpStatus(Number(`${hundreds}${rest === 'xx' ? '04' : rest}`));
  const word = text.replace(/[\s_-]/g, '');
  // Outside gRPC, these two words have their everyday meaning.
  const code = protocol === 'grpc' || !/^(unknown|aborted)$/.test(word) ? grpcResults.get(word) : undefined;
  return code ?? words.find(([pattern]) => pattern.test(word))?.[1] ?? 'unknown';
}

const worstFirst: readonly WorkResult[] = ['bad', 'denied', 'missing', 'neither', 'good', 'unknown'];

/** The result of work that has several, such as a gRPC call that failed with the HTTP status 200. */
export const worstResultOf = (results: readonly WorkResult[]): WorkResult | null =>
  worstFirst.find((result) => results.includes(result)) ?? null;
