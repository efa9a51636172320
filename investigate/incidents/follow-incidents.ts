import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { leadFaultOf } from '../../agent/knowledge/storms.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Language } from '../../model/messages/language.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import { updateIncidentChart } from '../../views/reporting/annex.ts';
import type { Investigations } from '../investigations.ts';
import type { ClockAndTimer } from '../llm/llm-client.ts';
import { needsLlmInvestigation } from '../questions/rule-based-answer.ts';

const everyMs = 30_000;
/** How long a chart keeps recording after its incident ends, to show that the recovery held, in ms. */
const afterEndMs = 3 * 60_000;
/**
 * Maximum number of charts updated per poll, so that an incident storm does not block the control loop on the same
 * thread.
 */
const chartsAtOnceMax = 20;

/**
 * Saves the metrics of open incidents for their charts, because the agent otherwise keeps them for less than an hour.
 * If an incident's diagnosis is uncertain, also asks the LLM to write an account of it.
 * @param language language in which the LLM writes; null if it may not be asked
 * @returns a function that stops polling and waits for pending LLM calls
 */
export function recordIncidentChartsAndNarratives(
  api: Pick<AgentApi, 'queryContext' | 'onRow'> & Partial<Pick<AgentApi, 'status'>>,
  investigations: Investigations,
  { clock, timer }: ClockAndTimer,
  language: Language | null,
): () => Promise<void> {
  const followed = new Set<IncidentId>();
  let drafting = Promise.resolve();
  let cancel = () => {};
  const schedulePoll = (ms: number) => {
    cancel();
    cancel = timer.setAt(clock.nowMs() + ms, poll);
  };
  function poll() {
    const context = api.queryContext();
    // The investigation of a storm's lead fault stands for all its faults.
    for (const listed of openListedIncidents(context.knowledge))
      for (const { id } of [listed, leadFaultOf(context.knowledge, listed)]) followed.add(id);
    for (const id of [...followed].slice(0, chartsAtOnceMax)) {
      followed.delete(id);
      const incident = context.knowledge.incidents.get(id);
      if (incident === undefined) continue;
      const chart = updateIncidentChart(context, id, investigations.store.chart(id));
      if (chart !== null) investigations.store.saveChart(id, context.nowMs, chart);
      const isInvestigated = language !== null && incident.storm === undefined;
      if (isInvestigated && needsLlmInvestigation(context, incident) && api.status?.().holdsLease !== false)
        drafting = drafting.finally(() => investigations.draft(id, language));
      if (context.nowMs - (incident.resolvedAtMs ?? context.nowMs) < afterEndMs) followed.add(id);
    }
    schedulePoll(everyMs);
  }
  const unsubscribe = api.onRow(({ record }) => {
    if (record.type !== 'incident' || followed.has(record.id)) return;
    followed.add(record.id);
    // Poll immediately: a remediation may clear the incident's signals within seconds.
    schedulePoll(0);
  });
  schedulePoll(everyMs);
  return () => {
    unsubscribe();
    cancel();
    return drafting;
  };
}
