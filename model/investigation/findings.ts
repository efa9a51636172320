import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';

/** What the model was shown facts about, within its scope. It can name nothing else. */
export interface DraftSubjects {
  readonly entities: readonly EntityRef[];
  /** Recorded changes, and the change sets of which it has read every part. */
  readonly changeIds: readonly string[];
}

/** What the model blames. Both exist, but that they are at fault is unverified. */
export interface DraftBlame {
  readonly culprit?: EntityRef;
  readonly changeId?: string;
}

export type DraftDiff = readonly {
  readonly field: string;
  readonly before: string | null;
  readonly after: string | null;
}[];

/** What the model found. It quotes logs and settings, so it is stored outside the journal, which every reader sees. */
export interface InvestigationReport extends DraftBlame {
  readonly cause: string;
  /** Why a person should decide on the repair. Up to release 0.7, it is the end of `cause`. */
  readonly risk?: string;
  /** The cited facts as the tools returned them, each after its source. */
  readonly evidence: readonly string[];
  readonly ruledOut: readonly string[];
  readonly nextSteps: readonly string[];
  /** The change that the model last drafted, with the reason if it was sent back. */
  readonly change: {
    readonly target: string;
    readonly diff: DraftDiff;
    readonly refusedBecause?: Statement;
  } | null;
  /** Whether it cites a tool that needs the right to inspect. */
  readonly inspects: boolean;
}

export interface StoredInvestigationReport extends InvestigationReport {
  /** An entity of each team whose text the model could read. */
  readonly readFrom: readonly EntityRef[];
}
