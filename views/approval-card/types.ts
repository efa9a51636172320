import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { ShownWrittenLine } from '../../model/plans/written-line.ts';
import type { OfferedCommand, SituationChart, StepBlock } from '../situation/types.ts';

/** What a person needs in order to answer for a plan. All texts are in the reader's language. */
export interface ApprovalCard {
  readonly id: DecisionId;
  readonly incidentId: IncidentId;
  /** The title of its step in the situation, such as `Restart broker-1`. */
  readonly title: string;
  /** The benefit in a few words; may be empty. */
  readonly helps: string;
  readonly risk: string;
  /** Whether to show `risk` beside the title. For an undo, it is shown only with a danger, or if it must be confirmed. */
  readonly showsRisk?: boolean;
  /** Null unless a request is open. */
  readonly expiresAtMs: number | null;
  /** The text that the model wrote, with its facts and warnings. It comes first. Take no approval unless all of it is shown. */
  readonly written?: readonly ShownWrittenLine[];
  /** In reading order, without empty ones. Never hide `warning`, `downtime` or `affects` from an approver. */
  readonly rows: readonly CardRow[];
  /** A patch's diff with its other readers, to be shown after `change`. Show all of the lines or none. */
  readonly diff: readonly string[];
  /** The proposer's own words. They could talk an approver round, so never show them in a dialog or a prompt. */
  readonly unverified: readonly string[];
  readonly chart: SituationChart | null;
  /** What denies the plan, even if it is approved. */
  readonly blocks: readonly StepBlock[];
  readonly commands: readonly OfferedCommand[];
  /** Shown on request only. */
  readonly folded: {
    /** Such as `35 checks passed`. */
    readonly summary: string;
    /** The other reasons for asking, and what else the guard and the twin note. */
    readonly notes: readonly string[];
    readonly passedChecks: readonly { readonly name: string; readonly why: string }[];
    /** In CEL: the checks before the plan, and the expectations after it. */
    readonly conditions: readonly string[];
    readonly planHash: string;
    readonly policyHash: string | null;
  };
}

export interface CardRow {
  readonly key:
    | 'warning'
    | 'impact'
    | 'why'
    | 'log'
    | 'earlier'
    | 'change'
    | 'downtime'
    | 'affects'
    | 'undo'
    | 'expect'
    | 'waiting'
    | 'asked'
    | 'output';
  /** One word. */
  readonly label: string;
  readonly lines: readonly string[];
}
