import { withoutColourCodes } from '../../../model/strings/colour-codes.ts';
import { type LogValuePatterns, logValuePatterns } from './value-patterns.ts';

/** Placeholder for a variable part of a log template. */
export const logTemplateWildcard = '<*>';

// Longer lines are truncated, to bound the cost per line.
export const maxLogLineLength = 4000;

/**
 * Words are delimited by white space, brackets, quotes and the separators of keys, values and lists. Korean, Japanese
 * and Chinese put no space after a value (`35건`), so their characters end a word too.
 */
const tokenPattern = /[^\s,;=|"'[\]{}()<>«»“”„\u3000-\ud7af\uff00-\uffef]+/g;

/**
 * Masks values recognizable by their syntax: numbers, addresses, identifiers, paths, booleans, dates. Some rules are
 * those used to correct the published templates (Khan, Shin, Bianculli and Briand, ICSE 2022).
 */
export function maskLogLine(text: string, forms = logValuePatterns): string {
  const phrased = maskPhrases(headOf(withoutColourCodes(text.slice(0, maxLogLineLength))), forms);
  return collapse(
    phrased.replace(tokenPattern, (word, at: number) => {
      const isCall = phrased[at + word.length] === '(' && /\b[A-Za-z_]\w*$/.test(word);
      return isCall ? word : maskWord(word, forms);
    }),
  );
}

/**
 * Reduces a stack trace to its first line and the exception, because the same failure is reached by many call paths.
 */
function headOf(text: string): string {
  if (!/\n[ \t]/.test(text)) return text;
  const [first = '', ...rest] = text.split('\n');
  // Keep a multi-line object whole, because its first line has no content.
  if (!/\p{L}/u.test(first)) return text;
  return `${first} ${rest.find((line) => /^[\w$.]*(?:Error|Exception)\b/.test(line)) ?? ''}`;
}

/** Masks values that span several words. Each pattern runs only if its marker text occurs, which is rare. */
function maskPhrases(text: string, forms: LogValuePatterns): string {
  let phrased = text;
  if (phrased.includes(':')) phrased = phrased.replace(forms.datePhrase, '$1').replace(forms.isoPhrase, '$1');
  if (phrased.includes('/')) phrased = phrased.replace(forms.accessDate, '$1');
  if (phrased.includes('":')) phrased = phrased.replace(forms.jsonValue, '$1"0"');
  if (phrased.includes('[')) phrased = phrased.replace(forms.wordList, '[0]');
  if (phrased.includes('=') || phrased.includes('|')) {
    phrased = phrased.replace(forms.dottedValue, '$10').replace(forms.quotedValue, '="0"');
  }
  return phrased;
}

/** Collapses a list of wildcards into one, so that lists of different lengths get the same template. */
function collapse(masked: string): string {
  return masked
    .replace(/([\s=:([])-?<\*>(?:\.<\*>)+/g, `$1${logTemplateWildcard}`)
    .replace(/=(?:\[<\*>(?:, ?<\*>)*\])+/g, `=${logTemplateWildcard}`)
    .replace(/(?:<\*>){2,}/g, logTemplateWildcard)
    .replace(/<\*>(?: <\*>){2,}/g, logTemplateWildcard)
    .replace(/\s+/g, ' ')
    .trim();
}

/** Words without digits repeat often, so their masked form is cached. The cache is cleared when full. */
const maskedWordCache = new Map<string, string>();
const maskCacheSizeMax = 10_000;

function maskWord(word: string, forms: LogValuePatterns): string {
  if (/\d/.test(word) || forms !== logValuePatterns) return maskUncached(word, forms);
  const known = maskedWordCache.get(word);
  if (known !== undefined) return known;
  const masked = maskUncached(word, forms);
  if (maskedWordCache.size >= maskCacheSizeMax) maskedWordCache.clear();
  maskedWordCache.set(word, masked);
  return masked;
}

function maskUncached(word: string, forms: LogValuePatterns): string {
  const ending = /[.:!?*]*$/.exec(word)?.[0] ?? '';
  const body = word.slice(0, word.length - ending.length);
  if (body === '') return word;
  return maskBody(body, forms) + ending;
}

function maskBody(body: string, forms: LogValuePatterns): string {
  const scheme = /^([a-z]+:\/\/)(.+)$/.exec(body);
  if (scheme !== null)
    return (
      scheme[1]! + (/:\d+$/.test(scheme[2]!) ? `${logTemplateWildcard}:${logTemplateWildcard}` : logTemplateWildcard)
    );
  if (forms.driveLetter.test(body) && forms.path.test(body)) return logTemplateWildcard;
  if (forms.clock.test(body) || forms.hexadecimal.test(body)) return logTemplateWildcard;
  if (forms.ipv6.test(body)) return logTemplateWildcard;
  const hostPort = /^([^:]+):(\d+)$/.exec(body);
  if (hostPort !== null && (forms.hostName.test(hostPort[1]!) || forms.mixedHost.test(hostPort[1]!)))
    return `${logTemplateWildcard}:${logTemplateWildcard}`;
  const resolved = /^([\w.-]+)\/(\d{1,3}(?:\.\d{1,3}){3})((?::\d+)?)$/.exec(body);
  if (resolved !== null)
    return `${logTemplateWildcard}/${logTemplateWildcard}${resolved[3] === '' ? '' : `:${logTemplateWildcard}`}`;
  if (forms.stackFrame.test(body)) return logTemplateWildcard;
  if (body.includes(':'))
    return body
      .split(':')
      .map((part) => maskPart(part, forms))
      .join(':');
  return maskPart(body, forms);
}

function maskPart(part: string, forms: LogValuePatterns): string {
  const numbered = forms.numbered.exec(part);
  if (numbered !== null) return numbered[1] + logTemplateWildcard;
  if (forms.sayings.test(part) || forms.path.test(part) || forms.address.test(part) || forms.quantity.test(part))
    return logTemplateWildcard;
  if (
    forms.hexadecimal.test(part) ||
    forms.identifier.test(part) ||
    forms.domainName.test(part) ||
    forms.version.test(part)
  )
    return logTemplateWildcard;
  if (forms.measure.test(part) || forms.token.test(part) || forms.mailAddress.test(part)) return logTemplateWildcard;
  // Mask a number that follows a separator, as in `core.2605`.
  return part.replace(/(^|[.#+/])-?\d+(?=$|[.#/])/g, `$1${logTemplateWildcard}`);
}
