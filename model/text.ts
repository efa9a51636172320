import { type ActionSpec, actionEntryOf, entryParamsOf, isKnownAction } from './actions.ts';
import { type EntityRef, entityKey } from './entity.ts';
import { currentDisplayLanguage, currentLocale, phrase, translated } from './messages/language.ts';

/*
 * Formatting and escaping of text for display. Telemetry, names and log lines are untrusted: they may hold terminal
 * escapes, forged line ends, or bidirectional controls that reorder text (CVE-2021-42574, "Trojan Source").
 */

/**
 * Characters that are unsafe to display: control characters, bidirectional and invisible formatting, lone surrogates,
 * line separators and blank filler letters.
 */
const unsafe = /\p{Cc}|\p{Cf}|\p{Cs}|\p{Zl}|\p{Zp}|[\u115f\u1160\u3164\uffa0]/gu;

/** Maximum length of one displayed text, in UTF-16 units. */
const textLengthMax = 2_000;

/** Replaces every unsafe character with an escape such as `\u{1b}`, and truncates the text at `lengthMax`. */
export function escapeForDisplay(text: string, lengthMax = textLengthMax): string {
  const shown = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  return shown.replace(unsafe, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);
}

/** Whether `escapeForDisplay` leaves a text uncut, also when it is applied twice. */
export const fitsOnDisplay = (text: string): boolean => escapeForDisplay(text).length <= textLengthMax;

/** Escapes every unsafe character except newlines as `\u202e`, which JSON parses back to the original character. */
export function escapeKeepingNewlines(text: string): string {
  return text.replace(unsafe, (found) => (found === '\n' ? found : found.split('').map(escapedUnit).join('')));
}

/** Escapes one UTF-16 code unit as `\uXXXX`. */
export function escapedUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/**
 * An entity's name for display: the bare id for instances and nodes (`worker-3`), and `kind/id` for others
 * (`queue/orders`).
 */
export function entityDisplayName(entity: EntityRef): string {
  const short = entity.kind === 'instance' || entity.kind === 'node';
  return escapeForDisplay(short ? entity.id : entityKey(entity), 200);
}

/** Formats an action as `instance.restart worker-3`, followed by its key parameter if it has one. */
export function formatAction(spec: ActionSpec): string {
  // A journal or a rejected plan may name an action that this release does not have.
  const detail = (isKnownAction(spec) && actionEntryOf(spec).detail?.(entryParamsOf(spec))) || '';
  return `${spec.name} ${escapeForDisplay(spec.target.id, 200)}${escapeForDisplay(detail, 200)}`;
}

/**
 * Creates a date formatter for a time zone. The Swedish locale is used because its format is close to ISO 8601:
 * `2026-03-07 10:00:00`.
 */
const clockOf = (timeZone: string) =>
  new Intl.DateTimeFormat('sv-SE', { dateStyle: 'short', timeStyle: 'medium', timeZone });
/** The first use of `Intl` takes about 20 ms, which a short command can save. */
const utcTime = {
  format(atMs: number): string {
    const iso = new Date(atMs).toISOString();
    return /^[1-9]/.test(iso) ? iso.slice(0, 19).replace('T', ' ') : clockOf('UTC').format(atMs);
  },
};
const clocks = new Map([['UTC', utcTime]]);
let zone = 'UTC';

/** The time zone in which times are currently formatted. */
export const timeZone = (): string => zone;

/** Runs `render` with times formatted in the given zone, as `inLanguage` does for languages. */
export function inTimeZone<Result>(chosen: string, render: () => Result): Result {
  if (!clocks.has(chosen)) clocks.set(chosen, clockOf(chosen));
  const before = zone;
  zone = chosen;
  try {
    return render();
  } finally {
    zone = before;
  }
}

/** Formats a time as `2026-03-07 10:00:00` in the current zone. */
export const formatLocalDateTime = (atMs: number): string => clocks.get(zone)!.format(atMs);

/** Formats a time as `06:10:05`. */
export function formatTimeOfDay(atMs: number): string {
  return formatLocalDateTime(atMs).slice(-8);
}

/** Formats a time as `06:10:05 UTC`. */
export const formatTimeWithZone = (atMs: number): string => `${formatTimeOfDay(atMs)} ${zone}`;

/** Formats a time with its date and zone, as `2026-03-07 06:10:05 UTC`. */
export const formatDateTimeWithZone = (atMs: number): string => `${dateText(atMs)} ${formatTimeWithZone(atMs)}`;

/** Formats a time as `2026-03-07T10:00:00Z`. */
export function isoTime(atMs: number): string {
  return `${utcTime.format(atMs).replace(' ', 'T')}Z`;
}

/** Formats a date for the locale: `2026-03-07`, `2026년 3월 7일`. */
export function dateText(atMs: number): string {
  const date = formatLocalDateTime(atMs).slice(0, -9);
  return currentLocale() === 'en'
    ? date
    : new Date(atMs).toLocaleDateString(currentLocale(), { dateStyle: 'long', timeZone: zone });
}

/** Formats a date and time for the language: `2026-03-07T10:00:00Z`, `2026년 3월 7일 10:00:00 UTC`. */
export function dateTimeText(atMs: number): string {
  return currentDisplayLanguage() === 'en' ? isoTime(atMs) : formatDateTimeWithZone(atMs);
}

/** Formats a number for the locale: `12,345.6`. */
export function numberText(value: number, options?: Intl.NumberFormatOptions): string {
  return value.toLocaleString(currentLocale(), options);
}

const timeUnits = { d: phrase('{0} d'), h: phrase('{0} h'), min: phrase('{0} min'), s: phrase('{0} s') };

/** Formats an amount of one time unit: `3 min`, `3분`. */
export function formatAmountOfTimeUnit(amount: number | string, unit: keyof typeof timeUnits): string {
  return translated(timeUnits[unit]).replace('{0}', String(amount));
}

/** Formats a duration with at most two units: `450 ms`, `12 s`, `3 min 20 s`, `4 d 3 h`. */
export function durationText(ms: number): string {
  const amount = Math.abs(ms);
  const sign = ms < 0 ? '-' : '';
  if (amount < 1_000) return `${sign}${Math.round(amount)} ms`;
  const seconds = Math.round(amount / 1_000);
  const parts: [number, keyof typeof timeUnits][] = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ];
  const first = parts.findIndex(([count]) => count > 0);
  const shown = parts.slice(first, first + 2).filter(([count]) => count > 0);
  return sign + shown.map(([count, unit]) => formatAmountOfTimeUnit(count, unit)).join(' ');
}

/** Formats a probability as `90 % confidence`. */
export function confidenceText(probability: number): string {
  return translated(phrase('{0} % confidence')).replace('{0}', String(Math.round(100 * probability)));
}

export function percentText(ratio: number): string {
  return `${Math.round(ratio * 100)}%`;
}

/** Formats a count with its noun: `1 signal`, `3 signals`. The translation key is `{0} signal(s)`. */
export function countedText(count: number, noun: string): string {
  if (currentDisplayLanguage() !== 'en') return translated(`{0} ${noun}(s)`).replace('{0}', numberText(count));
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/**
 * Formats a text such as `memory.usage of worker-3`. The template has named placeholders, because the translation key
 * `{0} of {1}` is already used for counts such as `3 of 5`.
 */
export function formatPropertyOfEntity(what: string, whose: string): string {
  return translated(phrase('{what} of {whose}')).replace(/\{\w+\}/g, (placeholder) =>
    placeholder === '{what}' ? what : whose,
  );
}
