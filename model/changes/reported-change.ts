/** The kinds of change. A secret is identified by its version or hash, never by its value. */
export const changeKinds = [
  'deploy',
  'release',
  'sync',
  'image',
  'config',
  'secret',
  'topic',
  'flag',
  'scale',
  'restart',
  'other',
] as const;
export type ChangeKind = (typeof changeKinds)[number];

/** A change as reported by a pipeline or an operator. */
export interface ReportedChange {
  /** Stable across repeated reports of the same change. */
  readonly id: string;
  readonly kind: ChangeKind;
  readonly text: string;
  /** `workload/checkout` or just `checkout`; null for a cluster-wide change. */
  readonly target: string | null;
  readonly from: string | null;
  readonly to: string | null;
  readonly by: string | null;
  readonly commit: string | null;
  readonly link: string | null;
  readonly madeAtMs: number;
}
