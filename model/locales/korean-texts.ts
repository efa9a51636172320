import { ko } from './ko.ts';

/** A function, so that the built program can read the catalogue on first use (tools/bundle.ts). */
export const koreanTexts = (): typeof ko => ko;
