import { t } from '../model/messages/language.ts';

/* The limits on the files that users write, all far above real ones. docs/reference/operations/security.md lists them. */

const mebibyte = 2 ** 20;

/** Time and memory follow the number of YAML tokens: each key, value and punctuation mark is one. */
export interface DocumentLimits {
  readonly bytes: number;
  readonly tokens: number;
  /** In one list. */
  readonly items: number;
}

/** A running agent reads some of these between two steps, such as the policy. */
export const documentLimits: DocumentLimits = { bytes: 2 * mebibyte, tokens: 50_000, items: 10_000 };
/** These two list every workload of a cluster. */
export const configLimits: DocumentLimits = { bytes: 2 * mebibyte, tokens: 300_000, items: 10_000 };
export const scenarioLimits: DocumentLimits = { bytes: 8 * mebibyte, tokens: 1_000_000, items: 200_000 };

/** Telemetry, logs and recordings. It is just below the longest string of the JavaScript runtime. */
export const dataBytesMax = 500 * mebibyte;

export const nestingMax = 64;
/** In one mapping. */
export const keysMax = 10_000;
/** The aliases that a file may hold, and how often they may repeat one value (https://en.wikipedia.org/wiki/Billion_laughs_attack). */
export const aliasesMax = { written: 1_000, expanded: 100 };
export const errorsMax = 100;
/** A policy's tests run whenever it is loaded, and each of them evaluates every rule. */
export const policyTestsMax = { tests: 500, timesRules: 20_000 };

export const tooManyBytesText = (bytesMax: number): string =>
  t`the file is larger than the limit of ${bytesMax / mebibyte} MiB`;
