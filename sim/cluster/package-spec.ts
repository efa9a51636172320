import type { Urgency } from '../../model/patch.ts';

export interface PackageSpec {
  readonly name: string;
  /** The workloads that run its code. */
  readonly workloads: readonly string[];
  /** A new version of such a package runs only after the next boot. */
  readonly needsReboot: boolean;
  readonly isKernel: boolean;
}

/** What a bad version does to each process that runs it. */
export type Defect =
  | { readonly kind: 'crash'; readonly afterMs: number }
  | { readonly kind: 'slow'; readonly factor: number }
  | { readonly kind: 'leak'; readonly afterMs: number; readonly bytesPerMs: number };

export interface Release {
  readonly package: string;
  /** Every package starts at version 1. */
  readonly version: number;
  /** Unix time. */
  readonly publishedAtMs: number;
  /** `none`: not a security update. */
  readonly urgency: Urgency;
  readonly defect: Defect | null;
}

export interface PackagesSpec {
  readonly packages: readonly PackageSpec[];
  readonly releases: readonly Release[];
}
