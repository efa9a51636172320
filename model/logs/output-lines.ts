import { isHealthPath } from '../telemetry/http-work.ts';
import { type AccessLine, parseAccessLine } from './access-line.ts';
import { clientDisconnect, errorLinesOf, logLevelOf } from './error-lines.ts';

/**
 * What a log line says about a workload's work.
 * - `read` and `write`: it answered a request, which asked for something or handed something in.
 * - `handover`: it gave work to another workload.
 * - `progress`: any other line that a program may write for each piece of work.
 * - `error`: something failed.
 * - `abandoned`: a client gave up waiting for its answer.
 * - `routine`: a health check, poll or heartbeat, which goes on whether or not work gets done.
 */
export type LineKind = 'read' | 'write' | 'handover' | 'progress' | 'error' | 'abandoned' | 'routine';

export interface LineTemplate {
  /** Equal for lines that differ only in their values. It is made of log text, and so is never shown. */
  readonly key: string;
  /** Set for a request. Other lines cost more to classify, so the caller asks `lineKindOf` once for each template. */
  readonly kind?: LineKind;
}

const limits = { lineChars: 500, words: 12, keyChars: 120 };

const monitoringAgent = /^(kube-probe|Prometheus|ELB-HealthChecker|GoogleHC|Blackbox|homeostat)/i;
const firstSegment = /^(?:\/(?:api|v\d+)(?=\/))*\/[^/?]*/;
/** A word that stands alone. One that touches a digit, or is part of an address or a path, is a value. */
const word = /(?<![\w@/+-])[a-z][a-z_]+(?![\w@/+-])/gi;
const mailDomain = /@[\w-]+(?:\.[\w-]+)+/g;
const calendarWord = /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|AM|PM)$/;
const routineWords =
  /heart ?beat|health|keep.?alive|liveness|readiness|(?<![a-z])(ping|pingreq|pingresp|pong|poll(s|ed|ing)?|tick|idle|alive|sleeping|waiting|leases?|scrap(e|ed|ing)|metrics|stats|checking|nothing to|(no|0) (new |more |pending )?(jobs?|tasks?|messages?|work|items?|events?)|(is|queue) empty)(?![a-z])/i;
const handoverWords = /(?<![a-z])(enqueu|queued|publish|submitt|produced|producing|dispatch|scheduled|scheduling)/i;

const isHealthRequest = ({ path = '', userAgent = '' }: AccessLine): boolean =>
  isHealthPath(path) || monitoringAgent.test(userAgent);

function requestTemplateOf(request: AccessLine): LineTemplate {
  const { method = 'GET', path = '/', status } = request;
  if (isHealthRequest(request)) return { key: '', kind: 'routine' };
  if (status >= 400) return { key: '', kind: 'error' };
  const route = (firstSegment.exec(path)?.[0] ?? '/').replace(/[\w-]*\d[\w-]*/g, '#');
  return {
    key: `${method} ${route}`.slice(0, limits.keyChars),
    kind: /^(GET|HEAD|OPTIONS)$/.test(method) ? 'read' : 'write',
  };
}

/** The monitor asks about each line twice in a row: for a workload's activity, and for the history of its log. */
let last: { readonly text: string; readonly template: LineTemplate } | undefined;

/** A request's template is its method and the start of its path. That of another line is its first words. */
export function lineTemplateOf(line: string): LineTemplate {
  const text = line.slice(0, limits.lineChars);
  if (last?.text !== text) last = { text, template: templateOf(text) };
  return last.template;
}

function templateOf(text: string): LineTemplate {
  const request = parseAccessLine(text);
  if (request !== undefined) return requestTemplateOf(request);
  const withoutAddresses = text.includes('@') ? text.replace(mailDomain, '@') : text;
  const words = (withoutAddresses.match(word) ?? []).filter((one) => !calendarWord.test(one));
  return { key: words.slice(0, limits.words).join(' ').slice(0, limits.keyChars) };
}

/** An indented line continues another, as in a stack trace. */
export const isRoutineLine = (text: string): boolean => /^\s|^(at|File) /.test(text) || routineWords.test(text);

/** The kind of a line that is not a request. */
export function lineKindOf(line: string): LineKind {
  const text = line.slice(0, limits.lineChars);
  if (logLevelOf(text) === 'warning' || errorLinesOf([{ atMs: 0, text }]).length > 0) return 'error';
  if (isRoutineLine(text)) return 'routine';
  if (clientDisconnect.test(text)) return 'abandoned';
  return handoverWords.test(text) ? 'handover' : 'progress';
}
