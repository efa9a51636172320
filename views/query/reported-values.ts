import { journalIndexes } from '../../agent/knowledge/journal-index.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { ChangeRecord } from '../../model/changes/change.ts';
import type { JournalRow } from '../../model/record.ts';
import type { AgentApi } from '../agent-api.ts';
import type { QueryContext } from './query-context.ts';
import type { ReadAccess } from './read-access.ts';

/* The values of a change that a pipeline has posted are raw text, as logs are. A reader needs the same right for both. */

const changeReadBy = (reader: ReadAccess, change: ChangeRecord): ChangeRecord =>
  change.trust === undefined || reader.mayRead(change.entity) ? change : { ...change, from: null, to: null };

export const rowReadBy = (reader: ReadAccess, row: JournalRow): JournalRow =>
  row.record.type === 'change' ? { ...row, record: changeReadBy(reader, row.record) } : row;

/** A copy for one view, which also hides the values in what is recalled from the journal. */
function knowledgeReadBy(reader: ReadAccess, knowledge: Knowledge): Knowledge {
  const changesMade = new Map([...knowledge.changesMade].map(([id, change]) => [id, changeReadBy(reader, change)]));
  const copy = { ...knowledge, changesMade };
  const index = journalIndexes.get(knowledge);
  if (index === undefined) return copy;
  journalIndexes.set(copy, {
    rowsAbout: (ids) => index.rowsAbout(ids),
    idsSince: (fromMs) => index.idsSince(fromMs),
    rowsBetween: (...period) => Array.from(index.rowsBetween(...period), (row) => rowReadBy(reader, row)),
  });
  return copy;
}

export const contextReadBy = (reader: ReadAccess, context: QueryContext): QueryContext => ({
  ...context,
  knowledge: knowledgeReadBy(reader, context.knowledge),
});

/** The agent as one request of this reader sees it. */
export function agentReadBy<Api extends AgentApi>(reader: ReadAccess, agent: Api): Api {
  const knowledge = knowledgeReadBy(reader, agent.knowledge());
  return {
    ...agent,
    knowledge: () => knowledge,
    queryContext: () => ({ ...agent.queryContext(), knowledge }),
    entity: (entity) => agent.entity(entity, knowledge),
  };
}
