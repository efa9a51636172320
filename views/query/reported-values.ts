import { journalIndexes } from '../../agent/knowledge/journal-index.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { ModelWordsLookup } from '../../agent/knowledge/model-answer.ts';
import type { Action } from '../../model/action.ts';
import type { ChangeRecord } from '../../model/changes/change.ts';
import type { Plan } from '../../model/plan.ts';
import { isWrittenPlan } from '../../model/plans/written-steps.ts';
import type { JournalRow } from '../../model/record.ts';
import type { AgentApi } from '../agent-api.ts';
import { modelWordsIn } from '../investigation.ts';
import type { QueryContext } from './query-context.ts';
import type { ReadAccess } from './read-access.ts';

/* The values of a change that a pipeline has posted are raw text, as logs are. A reader needs the same right for both. */

const changeReadBy = (reader: ReadAccess, change: ChangeRecord): ChangeRecord =>
  change.trust === undefined || reader.mayRead(change.entity) ? change : { ...change, from: null, to: null };

/** A command that the model wrote can print any record of a database. Without a scope that says so, only admins inspect. */
export const mayReadOutput = (reader: ReadAccess, { spec }: Pick<Action, 'spec'>): boolean =>
  spec.name !== 'command.run' ||
  (reader.mayRead(spec.target) && (reader.mayInspect ?? reader.mayRead({ kind: 'resource', id: '' })));

function actionReadBy(reader: ReadAccess, action: Action): Action {
  if (action.evidence === undefined || mayReadOutput(reader, action)) return action;
  const { evidence: _, ...rest } = action;
  return rest;
}

/** The model's account of a cause may quote logs and settings. */
function planReadBy(reader: ReadAccess, plan: Plan): Plan {
  const { proposal } = plan;
  if (proposal?.written?.cause === undefined || (reader.mayInspect !== false && reader.mayRead(plan.cause.entity)))
    return plan;
  const { cause: _, ...written } = proposal.written;
  return { ...plan, proposal: { ...proposal, written } };
}

export function rowReadBy(reader: ReadAccess, row: JournalRow): JournalRow {
  const { record } = row;
  if (record.type === 'change') return { ...row, record: changeReadBy(reader, record) };
  if (record.type === 'plan') return { ...row, record: planReadBy(reader, record) };
  return record.type === 'action' ? { ...row, record: actionReadBy(reader, record) } : row;
}

function decisionsReadBy(reader: ReadAccess, { decisions }: Knowledge): Knowledge['decisions'] {
  const copies = [...decisions.values().filter(({ plan }) => isWrittenPlan(plan))].map((decision) => {
    const actions = new Map([...decision.actions].map(([id, action]) => [id, actionReadBy(reader, action)]));
    return [decision.id, { ...decision, plan: planReadBy(reader, decision.plan), actions }] as const;
  });
  return copies.length === 0 ? decisions : new Map([...decisions, ...copies]);
}

/** A copy for one view, which also hides the values in what is recalled from the journal. */
function knowledgeReadBy(reader: ReadAccess, knowledge: Knowledge): Knowledge {
  const changesMade = new Map([...knowledge.changesMade].map(([id, change]) => [id, changeReadBy(reader, change)]));
  const copy = { ...knowledge, changesMade, decisions: decisionsReadBy(reader, knowledge) };
  const index = journalIndexes.get(knowledge);
  if (index === undefined) return copy;
  journalIndexes.set(copy, {
    rowsAbout: (ids) => Array.from(index.rowsAbout(ids), (row) => rowReadBy(reader, row)),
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
  const modelWordsOf: ModelWordsLookup = (id) => modelWordsIn(agent.investigator.investigationOf(id, reader));
  return {
    ...agent,
    modelWordsOf,
    knowledge: () => knowledge,
    queryContext: () => ({ ...agent.queryContext(), knowledge }),
    entity: (entity) => agent.entity(entity, knowledge),
  };
}
