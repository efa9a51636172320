import type { Slo } from '../telemetry/slo.ts';

/**
 * A part of the cluster that one team owns. The team's own policy may tighten the cluster-wide policy, but never loosen
 * it.
 */
export interface TeamDomain {
  readonly id: string;
  readonly team: string;
  /** The name of the team's pager, a key of `notify.pagers` in the configuration. It replaces the default pager. */
  readonly pager: string | null;
  /** Id of the chat channel for this team's pages. */
  readonly channel: string | null;
  /** Plans for this team need approval from one of these groups, which are defined under `people` in the policy. */
  readonly approvers: readonly string[];
  /** The team's own policy as text. It may set `mode`, `limits`, `windows` and `rules`, as in a policy file. */
  readonly policy: string | null;
  readonly slos: readonly Slo[];
}
