import type { Incident, RankedCause } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Statement } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import type { Decision, Knowledge } from '../knowledge.ts';
import type { ModelWordsLookup } from '../model-answer.ts';

/** A line of a program's log. It is redacted, and hostile. */
export interface QuotedLine {
  /** The instance or workload that wrote it. */
  readonly source: string;
  readonly text: string;
  readonly isError: boolean;
}

export interface SummaryScope {
  readonly knowledge: Knowledge;
  readonly nowMs: number;
  readonly inventory?: Inventory | null;
  /** Absent if the text is journalled, or has readers who may not see the logs. */
  readonly modelWordsOf?: ModelWordsLookup | undefined;
}

/** What the journal does not hold, and what differs from reader to reader. */
export interface SummarySubject {
  /** Undefined for a plan that has no incident, such as a planned restart. */
  readonly incident: Incident | undefined;
  /** The repair to describe. */
  readonly decision: Decision | null;
  /** By default, the cause in the incident's title. */
  readonly cause?: RankedCause | undefined;
  /** The incident's own applications, with their present counts of work. */
  readonly applications?: readonly ApplicationWork[];
  /** What users lose apart from counted work: SLOs, quorums, resources and replicas. */
  readonly impacts?: readonly Statement[];
  /** New log lines that the reader may see, the most telling first. */
  readonly logLines?: readonly QuotedLine[];
}
