import type { Incident } from '../../../model/incident.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { readSli } from '../../analyze/slis/read-sli.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { signalsOf } from './subjects.ts';

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The two periods that a brief compares. */
export interface BriefPeriods {
  /** When the first symptom began. */
  readonly onsetMs: number;
  /** The agent started when the fault was there already, so `onsetMs` is a guess from the engine's records. */
  readonly hasArrivedLate: boolean;
  readonly before: Period;
  readonly now: Period;
}

const beforeMs = 5 * minuteMs;
/** A cause precedes its first symptom, so the baseline ends this long before that. */
const marginMs = minuteMs;
/** An agent that has only just started gives up some of the margin, to have a baseline of this length. */
const beforeMsMin = 30 * secondMs;
const recent = { minMs: 20 * secondMs, maxMs: 40 * secondMs };
/** How far back an agent that arrives late looks for the event that began the fault. */
const lateSearchMs = 60 * minuteMs;

/** The baseline lies before the fault's onset, however old the incident is. */
export function periodsOfBrief(
  agent: AgentStateForPlanner,
  incident: Incident | null,
  workloadIds: readonly string[],
  nowMs: number,
): BriefPeriods {
  const beganAtMs = agent.monitor.beganAtMs ?? nowMs;
  const seenAtMs = Math.min(
    incident?.openedAtMs ?? nowMs,
    ...signalsOf(agent, incident).map(({ sinceMs }) => sinceMs),
    ...badWorkSinceMs(agent, workloadIds, nowMs),
  );
  const hasArrivedLate = seenAtMs < beganAtMs + beforeMsMin;
  const onsetMs = hasArrivedLate ? earlierOnsetMs(agent, workloadIds, seenAtMs) : seenAtMs;
  const toMs = Math.max(onsetMs - marginMs, hasArrivedLate ? 0 : beganAtMs + beforeMsMin);
  const recentMs = Math.min(recent.maxMs, Math.max(recent.minMs, nowMs - onsetMs));
  return {
    onsetMs,
    hasArrivedLate,
    before: { fromMs: toMs - beforeMs, toMs },
    now: { fromMs: nowMs - recentMs, toMs: nowMs },
  };
}

function badWorkSinceMs({ monitor }: AgentStateForPlanner, workloadIds: readonly string[], nowMs: number): number[] {
  if (monitor.observedInventory === null) return [];
  const scope = { monitor, topology: topologyOf(monitor.observedInventory), nowMs };
  return monitor.work
    .list()
    .filter(({ workloadId }) => workloadIds.includes(workloadId))
    .map((sli) => readSli(scope, sli))
    .flatMap(({ state, sinceMs }) => (state === 'bad' && Number.isFinite(sinceMs) ? sinceMs : []));
}

/** The last change before the agent saw the fault, or the first exit of a replica that is still down, if earlier. */
function earlierOnsetMs({ monitor }: AgentStateForPlanner, workloadIds: readonly string[], seenAtMs: number): number {
  const inventory = monitor.observedInventory;
  if (inventory === null) return seenAtMs;
  const isRecent = (atMs: number) => atMs < seenAtMs && seenAtMs - atMs < lateSearchMs;
  const change = inventory.recordedChanges?.find(
    (one) => isRecent(one.atMs) && one.workloadIds.some((id) => workloadIds.includes(id)),
  );
  const exits = workloadIds
    .flatMap((id) => topologyOf(inventory).instancesOfWorkload.get(id) ?? [])
    .flatMap(({ state, exits }) => (state === 'running' ? [] : exits.map(({ atMs }) => atMs)));
  return Math.min(change?.atMs ?? seenAtMs, ...exits.filter(isRecent));
}
