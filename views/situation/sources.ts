import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { ModelWordsLookup } from '../../agent/knowledge/model-answer.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Rendered } from '../../model/messages/render.ts';
import type { AgentApi, AgentStatus } from '../agent-api.ts';
import type { NewLogLine } from '../new-log-lines.ts';
import type { QueryContext } from '../query/query-context.ts';

/** What the situation and the approval card are made from. A journal alone gives less detail and no charts. */
export interface SituationSources {
  readonly knowledge: Knowledge;
  readonly nowMs: number;
  readonly status?: AgentStatus | Rendered<AgentStatus> | null;
  readonly inventory?: Inventory | null;
  readonly series?: QueryContext['series'];
  /** The new log lines of an incident that the reader may see. Absent if there are many readers. */
  readonly logLinesOf?: ((id: IncidentId) => readonly NewLogLine[]) | undefined;
  /** Absent if there are many readers. */
  readonly modelWordsOf?: ModelWordsLookup | undefined;
  /** Absent if the reader is unknown, or if there are many. */
  readonly mayUse?: ((cli: string) => boolean) | undefined;
}

export type SituationApi = Pick<AgentApi, 'queryContext' | 'status' | 'knowledge'> &
  Pick<SituationSources, 'mayUse' | 'modelWordsOf'>;

export function situationSourcesOf(api: SituationApi, atMs?: number) {
  const { nowMs, inventory, series } = api.queryContext();
  return {
    knowledge: api.knowledge(),
    status: api.status(),
    nowMs: atMs ?? nowMs,
    inventory,
    series,
    mayUse: api.mayUse,
    modelWordsOf: api.modelWordsOf,
  };
}
