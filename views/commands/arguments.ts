import { parseDurationMs } from '../../config/units.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { type CauseKind, causeKinds } from '../../model/incident.ts';
import { type FeedbackLabel, feedbackLabels } from '../../model/incidents/feedback-labels.ts';
import type { Language } from '../../model/messages/language.ts';
import { looksLikeProposalStep } from '../proposal-steps.ts';
import type { ArgumentKind, CommandEntry } from './table.ts';

export interface CommandArguments {
  readonly incidentId?: IncidentId;
  readonly decisionId?: DecisionId;
  readonly name?: string;
  readonly forMs?: number;
  /** A chat platform's id of a user. */
  readonly userId?: string;
  readonly says?: FeedbackLabel;
  readonly cause?: CauseKind | null;
  readonly language?: Language;
  readonly steps?: readonly string[];
  /** As a proposal takes it: `6`, `+2` or `-1`. */
  readonly replicas?: string;
  /** The direction that was named with the count, as in `up to 6`. */
  readonly direction?: 'up' | 'down';
  /** Where a declared action runs, and with which values. */
  readonly on?: string;
  readonly values?: readonly string[];
  readonly now?: true;
  readonly repairs?: true;
  readonly why?: string;
}

/** The values at the start of `words`, and the number of words that they take. */
type Reader = (words: readonly string[]) => readonly [CommandArguments, number] | null | undefined | false;

/** Parses `42`, `#42`, `0042` or `INC-0042` as INC-0042; null for anything else. */
export function parseIncidentId(text: string): IncidentId | null {
  const digits = /^(?:INC-|#)?(\d{1,9})$/i.exec(text)?.[1];
  return digits === undefined ? null : `INC-${String(Number(digits)).padStart(4, '0')}`;
}

const incident: Reader = ([word = '']) => {
  const incidentId = parseIncidentId(word);
  return incidentId === null ? null : [{ incidentId }, 1];
};

export function parseDecisionId(text: string): DecisionId | null {
  return /^D-\d{1,12}$/i.test(text) ? `D-${Number(text.slice(2))}` : null;
}

const decision: Reader = ([word = '']) => {
  const decisionId = parseDecisionId(word);
  return decisionId === null ? null : [{ decisionId }, 1];
};

export const isChangeId = (text: string): boolean => /^CS?-\w+$/i.test(text);

const name: Reader = ([word]) => word !== undefined && [{ name: word.replace(/^(['"])(.+)\1$/, '$2') }, 1];

const spelledUnits = { s: /(sec(ond)?s?|초)$/, m: /(min(ute)?s?|분)$/, h: /(h(ou)?rs?|시간)$/, d: /(days?|일)$/ };

const duration: Reader = (words) => {
  const from = /^(--)?for$/i.test(words[0] ?? '') ? 1 : 0;
  const to = from + (/^[\d.]+$/.test(words[from] ?? '') ? 2 : 1);
  const typed = words.slice(from, to).join('').toLowerCase();
  const forMs = parseDurationMs(
    Object.entries(spelledUnits).reduce((text, [unit, spelled]) => text.replace(spelled, unit), typed),
  );
  return forMs !== null && forMs >= 1_000 && [{ forMs: Math.round(forMs) }, to];
};

/** `up 2` could mean "to" or "by", so it is not among these. */
const replicaWordings = [
  ['', /^(?:(?:(?:up|down|out|in|back) )?to |(?:--)?replicas[= ])?(\d{1,9})/],
  ['+', /^(?:(?:(?:up|out) )?by \+?|\+)(\d{1,9})/],
  ['-', /^(?:(?:down|in) by |(?:by )?-)(\d{1,9})/],
] as const;

const directions = new Map<string, 'up' | 'down'>([
  ['up', 'up'],
  ['out', 'up'],
  ['down', 'down'],
  ['in', 'down'],
]);

const replicas: Reader = (words) => {
  const text = words.join(' ').toLowerCase();
  const direction = directions.get(text.replace(/ .*/, ''));
  for (const [sign, { source }] of replicaWordings) {
    const [all, count] = new RegExp(`${source}(?: (?:replica|instance|pod)s?)?(?= |$)`).exec(text) ?? [];
    if (all !== undefined)
      return [{ replicas: sign + count, ...(direction && sign === '' && { direction }) }, all.split(' ').length];
  }
  return null;
};

const action: Reader = (words) => {
  const [all, name, rest = ''] = /^(\S+)((?: on \S+| (?:with )?\w+=\S+)*)/.exec(words.join(' ')) ?? [];
  const [on, other] = rest.match(/(?<= on )\S+/g) ?? [];
  if (all === undefined || name === undefined || other !== undefined) return null;
  const values = (rest.match(/\w+=\S+/g) ?? []).map((pair) => pair.replace(/,$/, ''));
  return [{ name, values, ...(on && { on }) }, all.split(' ').length];
};

/** A name that may be left out. */
const optionalName: Reader = (words) =>
  !reasonMark.test(words[0] ?? '') && !/^(for$|--)/i.test(words[0] ?? '') && name(words);

const flags = ['now', 'repairs'] as const;

const readers: Readonly<Partial<Record<ArgumentKind, Reader>>> = {
  incident,
  name,
  duration,
  entity: optionalName,
  restricted: optionalName,
  target: name,
  change: ([word = '']) => isChangeId(word) && [{ name: word }, 1],
  replicas,
  action,
  decision,
  plan: (words) => decision(words) || incident(words),
  person: (words) => {
    // A mention has the same syntax in Slack and Discord.
    const [all, userId] = /^(?:to )?<@!?([A-Z0-9]+)(?:\|[^>]*)?>(?= |$)/.exec(words.join(' ')) ?? [];
    return userId !== undefined && [{ userId }, all!.split(' ').length];
  },
  label: ([first = '', second]) => {
    const says = feedbackLabels.find((known) => known === first.toLowerCase());
    const cause = causeKinds.find((kind) => says === 'wrong-cause' && kind === second) ?? null;
    return says && [{ says, cause }, cause === null ? 1 : 2];
  },
  language: ([word = '']) => /^(en|ko)$/i.test(word) && [{ language: word.toLowerCase() as Language }, 1],
  steps: (words) => {
    const end = words.findIndex((word) => !looksLikeProposalStep(word));
    const steps = end < 0 ? words : words.slice(0, end);
    return [{ steps }, steps.length];
  },
};

export interface ReadArguments {
  readonly args: CommandArguments;
  /** The command with the arguments that were understood, without the reason. */
  readonly line: string;
  readonly missing: ArgumentKind | null;
  /** The words that are neither an argument nor marked as the reason. */
  readonly loose: readonly string[];
}

const reasonMark = /^(because|--why|--reason|--|reason:|why:|사유:?|이유:?)$/i;
/** As in the HTTP API. */
export const reasonLengthMax = 500;

export function readArguments(entry: CommandEntry, typed: readonly string[]): ReadArguments {
  // As in a shell, a flag may stand anywhere, also after the reason.
  const flagOf = (word: string) => /^--(repairs$|now\b(?![-?？]))/i.exec(word)?.[1]?.toLowerCase();
  const flag = flags.find((one) => entry.args.includes(`${one}?`) && typed.map(flagOf).includes(one));
  const words = typed.filter((word) => flag === undefined || flagOf(word) !== flag);
  let args: CommandArguments = flag ? { [flag]: true } : {};
  let at = 0;
  const line = () => [entry.name, ...words.slice(0, at), ...(flag ? [`--${flag}`] : [])].join(' ');
  for (const arg of entry.args) {
    const kind = arg.replace('?', '') as ArgumentKind;
    const read = readers[kind]?.(words.slice(at));
    if (read) [args, at] = [{ ...args, ...read[0] }, at + read[1]];
    else if (kind === arg) return { args, line: line(), missing: kind, loose: words.slice(at) };
  }
  const rest = words.slice(at);
  const mark = rest.findIndex((word) => reasonMark.test(word));
  const text = rest.slice(mark === 0 ? 1 : 0).join(' ');
  const quoted = /^["“]([^"”]*)["”]$/.exec(text)?.[1];
  const why = (quoted ?? text).slice(0, reasonLengthMax);
  const loose = quoted === undefined ? rest.slice(0, mark < 0 ? undefined : mark) : [];
  return { args: why ? { ...args, why } : args, line: line(), missing: null, loose };
}
