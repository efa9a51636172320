import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { InvestigatorAgentApi } from '../../investigate/investigations.ts';
import type { QueryContext } from '../../views/query/query-context.ts';

/**
 * Hides the agent's diagnoses and keeps only measurements, anomalies, changes and forecasts. Removing the diagnosis
 * from the prompt is not enough, because it also selects the entity that the rules query, the runbook search, and an
 * incident's playbooks and changes. Conditions are removed too, as they are an integration's diagnosis.
 */
export function withoutDiagnosis(agent: InvestigatorAgentApi): InvestigatorAgentApi {
  const { knowledge, inventory, ...rest } = agent.queryContext();
  const { forecasts, predictions, changesMade } = knowledge;
  const signals = new Map([...knowledge.signals].filter(([, { condition }]) => condition === undefined));
  const queryContext: QueryContext = {
    ...rest,
    inventory: inventory && { ...inventory, conditions: [] },
    knowledge: { ...createKnowledge(), signals, forecasts, predictions, changesMade },
  };
  return { ...agent, queryContext: () => queryContext };
}
