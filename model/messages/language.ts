import { terms } from '../locales/ko/terms.ts';
import { koreanTexts } from '../locales/korean-texts.ts';

export type Language = 'en' | 'ko';

/**
 * `marked` is a pseudo-locale: English with every catalogue text in ⟦brackets⟧, so that untranslated text stands out.
 */
export type DisplayLanguage = Language | 'marked';

let currentLanguage: DisplayLanguage = 'en';

export const currentDisplayLanguage = (): DisplayLanguage => currentLanguage;

/** Sets the language for the whole process. Use it only in a process that serves one user. */
export function setLanguage(chosen: DisplayLanguage): void {
  currentLanguage = chosen;
}

/**
 * Runs `render` in the given language, for a process that serves many users. The language does not persist across an
 * `await`.
 */
export function inLanguage<Result>(chosen: DisplayLanguage, render: () => Result): Result {
  const before = currentLanguage;
  currentLanguage = chosen;
  try {
    return render();
  } finally {
    currentLanguage = before;
  }
}

/** The first supported language in a preference such as `ko`, `ko_KR.UTF-8` or `fr,ko;q=0.9,en;q=0.8`. */
export function parseLanguage(preference = ''): DisplayLanguage {
  return (
    (/(?:^|[,:])\s*(en|ko|marked)(?![a-z])/.exec(preference.toLowerCase())?.[1] as DisplayLanguage | undefined) ?? 'en'
  );
}

/**
 * Translates a template such as t`${count} open` into the current language. As in gettext, the English text is the key:
 * `{0} open`.
 */
export function t(parts: TemplateStringsArray, ...values: readonly unknown[]): string {
  if (currentLanguage === 'en') return String.raw({ raw: parts }, ...values);
  return translated(translationKeyOf(parts)).replace(/\{(\d+)\}/g, (_, index) => String(values[index]));
}

export type Translate = typeof t;

/** Returns a `t` bound to the current language, for use after an `await`. */
export function bindTranslatorToLanguage(): Translate {
  const chosen = currentLanguage;
  return (...text) => inLanguage(chosen, () => t(...text));
}

/**
 * Marks an English text as translatable without translating it yet, for use in constants. Pass it to `translated` when
 * it is displayed.
 */
export const phrase = <Text extends string>(text: Text): Text => text;

/** Translates a `phrase` into the current language. Text that is not in the catalogue is returned unchanged. */
export function translated(text: string): string {
  if (currentLanguage === 'en' || !Object.hasOwn(koreanTexts(), text)) return text;
  return currentLanguage === 'ko' ? (koreanTexts()[text] ?? text) : `⟦${text}⟧`;
}

/**
 * Translates an enum value, such as a state, cause or risk, for display. In English the result is `english`, which
 * defaults to the code itself.
 */
export function term(code: string, english = code): string {
  if (currentLanguage === 'en' || !Object.hasOwn(terms, code)) return english;
  return currentLanguage === 'ko' ? terms[code]! : `⟦${english}⟧`;
}

/** The current locale, for `Intl` and `<html lang>`. */
export const currentLocale = (): Language => (currentLanguage === 'ko' ? 'ko' : 'en');

export const translationKeyOf = (parts: readonly string[]): string =>
  parts.reduce((key, part, i) => `${key}{${i - 1}}${part}`);
