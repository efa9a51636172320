import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Statement } from '../../../model/statement.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import type { BriefPeriods } from './periods.ts';
import type { BriefSources } from './sources.ts';

/** What every section of a brief is written from. */
export interface BriefScope extends ServiceScope, BriefPeriods {
  readonly agent: BriefSources;
  readonly incident: Incident | null;
  /** The most relevant first. The reader may read all of them. */
  readonly workloadIds: readonly string[];
  readonly mayInspect: boolean;
  mayRead(entity: EntityRef): boolean;
  /** Whether an entity belongs to the incident or to one of the workloads, and the reader may read it. */
  concerns(entity: EntityRef): boolean;
  /** Makes text from the cluster safe to show. Every name of a series, log line, value and message must pass here. */
  quote(text: Statement | string, charsMax?: number): string;
}

/** One numbered line. A section lists its facts by importance, since the last ones may be left out. */
export interface Fact {
  readonly text: string;
  /** The facts that are kept are shown in this order, the lowest first; otherwise as they were listed. */
  readonly place?: number;
  /** Lines that follow it as they are, without a number. They have been made safe to show. */
  readonly block?: readonly string[];
  /** Takes the place of `block` in the shorter forms of a brief. */
  readonly shortBlock?: readonly string[];
}
