import { t } from '../../model/messages/language.ts';
import type {
  HarmlessFault,
  Headroom,
  PlayedFault,
  Risk,
  RiskReport,
  WhatIfResult,
} from '../../model/simulation/risk.ts';
import { durationText } from '../../model/text.ts';
import { someNames } from '../situation/titles.ts';

/* The sentences about a simulated fault. Every front end uses these, so that all give one answer. */

export function faultTitle({ fault, target, alike, factor = 1 }: PlayedFault): string {
  const name = alike.length === 0 ? target : t`${target} (or ${someNames([...alike])})`;
  if (fault === 'any') return name;
  if (fault === 'load-surge') return t`${factor}x the load on ${name}`;
  if (fault === 'bad-deploy') return t`A bad deploy of ${name}`;
  if (fault === 'instance-hang') return t`A hang of ${name}`;
  if (fault === 'node-crash') return t`Losing node ${name}`;
  if (fault === 'zone-loss') return t`Losing zone ${name}`;
  return fault === 'instance-crash' ? t`Losing ${name}` : t`A ${factor}x slower ${name}`;
}

export function breachText(risk: Risk): string {
  const text = t`${faultTitle(risk)} breaks ${someNames([...risk.slos])}.`;
  return risk.restsOn === null ? text : t`${text} That depends on assumed values: ${risk.restsOn}.`;
}

export function lossText({ sloMsLost, sloMsLostNoAgent, repair }: Risk): string {
  return repair === 'not-played' || sloMsLost === sloMsLostNoAgent
    ? t`SLO time lost: ${durationText(sloMsLostNoAgent)}.`
    : t`SLO time lost: ${sloMsLost === 0 ? t`none` : durationText(sloMsLost)} with the agent, ${durationText(sloMsLostNoAgent)} without.`;
}

export function repairText({ repair, actions, blockedBy, blockedWhy }: Risk): string {
  const done = someNames([...actions]);
  switch (repair) {
    case 'alone':
      return t`The agent repairs it alone: ${done}.`;
    case 'after-approval':
      return t`The agent repairs it after an approval: ${done}.`;
    case 'by-itself':
      return t`It recovers without the agent.`;
    case 'blocked':
      return t`The repair is blocked by ${blockedBy}: ${blockedWhy}.`;
    case 'no':
      return actions.length === 0 ? t`The agent does not repair it.` : t`The agent acts, but not enough: ${done}.`;
    case 'not-played':
      return t`It was not played with the agent.`;
  }
}

export function adviceText({ advice, sloMsLostWithAdvice: lostMs }: Risk): string {
  if (lostMs === null) return advice;
  return `${advice} ${lostMs === 0 ? t`Played again: no loss.` : t`Played again: ${durationText(lostMs)} lost.`}`;
}

export function harmlessText(fault: HarmlessFault): string {
  return fault.breaksAtLoad === null
    ? t`${faultTitle(fault)} breaks no SLO.`
    : t`${faultTitle(fault)} breaks no SLO below ${fault.breaksAtLoad}x the load.`;
}

export function headroomText({ target, factor, isLowerBound, restsOn }: Headroom): string {
  const text = isLowerBound
    ? t`${target} takes at least ${factor}x its load.`
    : t`An SLO breaks at ${factor}x the load on ${target}.`;
  return restsOn === null ? text : t`${text} That depends on assumed values: ${restsOn}.`;
}

export function unknownTexts({ unknown }: RiskReport): string[] {
  return [...Map.groupBy(unknown, ({ why }) => why)].map(
    ([why, faults]) => t`${someNames(faults.map(faultTitle))}: unknown, because ${why}.`,
  );
}

/** The verdict on the worst fault, and the other findings. */
export function whatIfTexts(result: WhatIfResult): { answer: string; details: string[]; isUnknown: boolean } {
  if (!result.ok) return { answer: t`The effect on SLOs is unknown: ${result.why}.`, details: [], isUnknown: true };
  const { risks, holds, headroom, unknown, warnings } = result.report;
  const [first = '', ...others] = [
    ...risks.map((risk) => [breachText, lossText, repairText, adviceText].map((text) => text(risk)).join(' ')),
    ...unknownTexts(result.report),
    ...(holds.length > 1 && risks.length + unknown.length === 0 ? [t`No fault that was played breaks an SLO.`] : []),
    ...holds.map(harmlessText),
  ];
  const more = risks.length > 1 ? [t`Also a risk: ${someNames(risks.slice(1).map(({ target }) => target))}.`] : [];
  return {
    answer: [...warnings, t`In simulation: ${[first, ...more, ...headroom.map(headroomText)].join(' ')}`].join(' '),
    details: others,
    isUnknown: unknown.length + warnings.length > 0,
  };
}
