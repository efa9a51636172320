import type { AgentState } from '../../../agent/agent-state.ts';
import { briefForm } from '../../../agent/plan/model/brief-form.ts';
import { blankIncident, investigationContext } from '../../../agent/plan/proposals/context.ts';
import { isProposalRefusal } from '../../../agent/plan/proposals/refusal.ts';
import type { LanguageModelRequest } from '../../../agent/ports.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { verbatimStatement } from '../../../model/statement.ts';

const openedAgoMs = 20_000;

/**
 * The request that the agent would send if a detector raised a false alarm now. The agent seldom asks about a healthy
 * recording, and a model that only ever saw faults would learn that there is always one. The agent itself is not changed.
 */
export function requestForFalseAlarm(agent: AgentState, nowMs: number): LanguageModelRequest | null {
  const { knowledge, monitor } = agent;
  const id = monitor.work.list()[0]?.workloadId ?? monitor.inventory?.workloads[0]?.id;
  if (id === undefined) return null;
  const [entity, sinceMs] = [{ kind: 'workload', id } as const, nowMs - openedAgoMs];
  const signal = {
    ...{
      type: 'signal',
      id: 'false-alarm',
      kind: 'changed',
      severity: 'info',
      metric: null,
      score: 0,
      clearedAtMs: null,
    },
    ...{ entity, sinceMs, atMs: sinceMs, explanation: verbatimStatement('a metric has left its baseline') },
  } as Signal;
  const incident: Incident = { ...blankIncident(entity, sinceMs), id: 'INC-0001', severity: 3, signalIds: [signal.id] };
  const diagnosis: Diagnosis = {
    type: 'diagnosis',
    incidentId: incident.id,
    atMs: nowMs,
    causes: [],
    notSeen: [],
    abstained: null,
    model: '',
  };
  const alarmed = {
    ...knowledge,
    signals: new Map([...knowledge.signals, [signal.id, signal]]),
    incidents: new Map([[incident.id, incident]]),
    diagnoses: new Map([[incident.id, diagnosis]]),
  };
  const planner = { ...agent.planner, byIncident: new Map() };
  const state = { ...agent, knowledge: alarmed, planner };
  const context = investigationContext(state, incident.id, nowMs);
  return isProposalRefusal(context) ? null : (briefForm(state, context, 'fault')?.request ?? null);
}
