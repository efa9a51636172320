import type { Incident } from '../../../model/incident.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { readSli } from '../../analyze/slis/read-sli.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { earlierOnsetMs } from './earlier-onset.ts';
import type { BriefSources } from './sources.ts';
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

/** The baseline lies before the fault's onset, however old the incident is. */
export function periodsOfBrief(
  agent: BriefSources,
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
  const onsetMs = hasArrivedLate ? earlierOnsetMs(agent.monitor, workloadIds, seenAtMs) : seenAtMs;
  const toMs = Math.max(onsetMs - marginMs, hasArrivedLate ? 0 : beganAtMs + beforeMsMin);
  const recentMs = Math.min(recent.maxMs, Math.max(recent.minMs, nowMs - onsetMs));
  return {
    onsetMs,
    hasArrivedLate,
    before: { fromMs: toMs - beforeMs, toMs },
    now: { fromMs: nowMs - recentMs, toMs: nowMs },
  };
}

function badWorkSinceMs({ monitor }: BriefSources, workloadIds: readonly string[], nowMs: number): number[] {
  if (monitor.observedInventory === null) return [];
  const scope = { monitor, topology: topologyOf(monitor.observedInventory), nowMs };
  return monitor.work
    .list()
    .filter(({ workloadId }) => workloadIds.includes(workloadId))
    .map((sli) => readSli(scope, sli))
    .flatMap(({ state, sinceMs }) => (state === 'bad' && Number.isFinite(sinceMs) ? sinceMs : []));
}
