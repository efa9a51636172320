import type { PatchUrgency } from '../../model/patching/patch.ts';

export interface PackageSpec {
  readonly name: string;
  /** The workloads that run the package's code. */
  readonly workloads: readonly string[];
  /** If true, a new version takes effect only after the next boot. */
  readonly needsReboot: boolean;
  readonly isKernel: boolean;
}

/** What a bad version does to each process that runs it. */
export type PackageDefect =
  | { readonly kind: 'crash'; readonly afterMs: number }
  | { readonly kind: 'slow'; readonly factor: number }
  | { readonly kind: 'leak'; readonly afterMs: number; readonly bytesPerMs: number };

export interface PackageRelease {
  readonly package: string;
  /** The release's version number. Every package starts at version 1. */
  readonly version: number;
  /** When the release becomes available, in Unix ms. */
  readonly publishedAtMs: number;
  /** Security urgency of the release; `none` if it is not a security update. */
  readonly urgency: PatchUrgency;
  readonly defect: PackageDefect | null;
}

export interface PackagesSpec {
  readonly packages: readonly PackageSpec[];
  readonly releases: readonly PackageRelease[];
}
