import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { countedText, durationText } from '../../model/text.ts';
import { incidentCause, incidentLocationKey } from '../query/similar-incidents.ts';
import { incidentPages } from '../sent-pages.ts';
import { causeText } from '../short-descriptions.ts';
import { repairsOf } from './repairs.ts';

/** A long-term change that would have shortened some incidents. */
export interface Recommendation {
  /** The headline. It also identifies the recommendation from week to week. */
  readonly lead: string;
  readonly text: string;
  readonly command: string;
  readonly evidence: readonly string[];
  /** Upper bound on the time that the change would have saved. */
  readonly gainMs: number;
  readonly times: number;
}

type Loss = Pick<Recommendation, 'lead' | 'command'> & {
  readonly id: string;
  readonly ms: number;
  readonly spent: (incidents: string, time: string) => string;
};

/** Shorter waits for an operator are not reported, ms. */
const waitMsMin = 60_000;

/** Recommends changes that would have shortened these incidents, with the largest time saving first. */
export function longTermRecommendations(
  knowledge: Knowledge,
  incidents: readonly Incident[],
  untilMs: number,
): Recommendation[] {
  const losses = incidents.flatMap((incident) => lossesOf(knowledge, incident, untilMs));
  return [...Map.groupBy(losses, ({ lead }) => lead).values()]
    .map((alike) => {
      const { lead, command, spent } = alike.at(-1)!;
      const gainMs = alike.reduce((sum, { ms }) => sum + ms, 0);
      const ids = [...new Set(alike.map(({ id }) => id))];
      const text = spent(
        countedText(ids.length, 'incident'),
        ids.length > 1 ? t`${durationText(gainMs)} in all` : durationText(gainMs),
      );
      return { lead, text, command, evidence: ids.slice(-5), gainMs, times: ids.length };
    })
    .toSorted((a, b) => b.gainMs - a.gainMs);
}

function lossesOf(knowledge: Knowledge, incident: Incident, untilMs: number): Loss[] {
  const { id, openedAtMs, resolvedAtMs } = incident;
  const endMs = Math.min(resolvedAtMs ?? untilMs, untilMs);
  const waits = repairsOf(knowledge, [incident]).helped.flatMap(({ approval, plan }) => {
    if (approval === null) return [];
    const ms = (approval.answers.at(-1)?.atMs ?? approval.atMs) - approval.requestedAtMs;
    return {
      id,
      ms,
      lead: t`Consider letting ${plan.playbook} run without approval.`,
      spent: (incidents: string, time: string) =>
        t`${incidents} that this playbook remediated waited ${time} for approval.`,
      command: 'homeostat policy suggest',
    };
  });
  const unacknowledged = incidentPages(knowledge, id)
    .slice(0, 1)
    .map(({ person, atMs, acknowledgedAtMs }) => ({
      id,
      ms: Math.min(acknowledgedAtMs ?? endMs, endMs) - atMs,
      lead: t`Check that pages reach ${person}.`,
      spent: (incidents: string, time: string) => t`${incidents} went unacknowledged for ${time}.`,
      command: `homeostat incident show ${id}`,
    }));
  const operatorDelays = [...waits, ...unacknowledged].filter(({ ms }) => ms >= waitMsMin);
  const cause = incidentCause(knowledge, incident);
  if (cause === null) return operatorDelays;
  const lead = t`Find out why: ${causeText({ ...cause, entity: { ...cause.entity, id: incidentLocationKey(cause.entity) } })}.`;
  return [
    {
      id,
      ms: endMs - openedAtMs,
      lead,
      spent: (incidents: string, time: string) => t`${incidents} of this kind lasted ${time}.`,
      command: `homeostat ask "${t`why did ${id} happen?`}"`,
    },
    ...operatorDelays,
  ];
}
