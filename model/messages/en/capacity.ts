import type { Cost } from '../../capacity/cost.ts';
import { countedText, formatDateTimeWithZone, percentText } from '../../text.ts';
import { t, term } from '../language.ts';
import { formatApproximateNumber, formatMetricValue, formatRoundedDuration } from './numbers.ts';

type Load = { load: number; unit: string };
type Members = { members: number };
type Measurements = { looks: number };

export const formatLoad = ({ load, unit }: Load): string => `${formatApproximateNumber(load)} ${unit}`;
const members = (it: Members) => countedText(it.members, 'member');
const measurements = (it: Measurements) => countedText(it.looks, 'measurement');

/** Formats the known parts of a cost, such as `12.40 EUR, 3.1 kWh, 1.2 kg CO2e`. */
export function formatCost(
  { currency, money, kWh, carbonGrams }: Cost,
  signDisplay: 'negative' | 'exceptZero' = 'negative',
): string {
  const number = (amount: number) =>
    amount.toLocaleString('en', { signDisplay, useGrouping: false, maximumSignificantDigits: 3 });
  const known = [
    money !== null && `${number(money)} ${currency}`,
    kWh !== null && `${number(kWh)} kWh`,
    carbonGrams !== null &&
      (Math.abs(carbonGrams) < 1_000 ? `${number(carbonGrams)} g CO2e` : `${number(carbonGrams / 1_000)} kg CO2e`),
  ];
  return known.filter(Boolean).join(', ') || t`no price is known`;
}

export const capacityMessages = {
  // What was learned from a workload's history.
  'member-was-full': (it: Load & Measurements) =>
    t`one member serves ${formatLoad(it)}: measured in ${measurements(it)} with a backlog`,
  'member-by-use': (it: Load & Measurements) =>
    t`one member serves ${formatLoad(it)}: estimated from its CPU use in ${measurements(it)}`,
  'member-was-late': (it: Load & Measurements) =>
    t`one member serves ${formatLoad(it)}: at a higher load, its SLO was missed in ${measurements(it)}`,
  'member-at-least': (it: Load & Measurements) =>
    t`one member is assumed to serve ${formatLoad(it)}, which is twice its peak load in ${measurements(it)}`,
  'member-declared': (it: Load) => t`one member saturates at ${formatLoad(it)}, as declared`,
  'member-unknown': () => t`capacity per member is unknown, so there is no scale-down`,
  'latency-at': (it: Load & { latencyMs: number }) =>
    t`latency is ${formatRoundedDuration(it.latencyMs)} at ${formatLoad(it)} for each member`,
  'latency-unknown': () => t`its latency is unknown`,
  'starts-in': (it: { startUpMs: number; starts: number }) =>
    t`a new member takes ${formatRoundedDuration(it.startUpMs)} to start: the slowest of ${countedText(it.starts, 'start')}`,
  'start-up-unknown': (it: { assumedMs: number }) =>
    t`the start time of a member is unknown; assuming ${formatRoundedDuration(it.assumedMs)}`,
  'limited-by-partitions': (it: Members) => t`with more than ${members(it)}, some would have no partition to consume`,
  'limited-by-shared': (it: Members & Load & { more: number }) =>
    t`more than ${members(it)} do not help: ${it.more} served only ${formatLoad(it)} with a backlog, which suggests a shared database or lock`,
  'limit-unknown': () => t`the scaling limit is unknown`,

  // Reasons for the planned instance count.
  'load-expected': (it: Load & Members & { cover: string }) =>
    t`the ${it.cover} forecast of ${formatLoad(it)} needs ${members(it)}`,
  'event-expected': (it: Load & Members & { why: string; factor: number }) =>
    t`${it.why}: ${it.factor} times the load, ${formatLoad(it)}, needs ${members(it)}`,
  'nothing-expected': () => t`no load now, and none is forecast`,
  'load-fills': (it: Load & Members) => t`the current load of ${formatLoad(it)} needs ${members(it)}`,
  'held-at-ceiling': (it: { ceiling: number }) => t`held at the ceiling of ${it.ceiling}`,
  'spare-for': (it: Members & { forMs: number }) =>
    t`${members(it)} would have been enough for the last ${formatRoundedDuration(it.forMs)}`,
  'reactive-rule': (it: Load & Members & { why: string }) =>
    t`${it.why}, so the reactive rule decides: ${members(it)} for ${formatLoad(it)}`,
  'left-to-autoscaler': (it: { why: string }) => t`${it.why}, so the autoscaler’s reactive rule decides`,
  'no-forecast-yet': () => t`a forecast needs two days and six hours of history`,
  'forecast-wrong': (it: Load & { low: number; high: number }) =>
    t`the forecast was wrong: the load was ${formatLoad(it)}, not ${formatApproximateNumber(it.low)} to ${formatApproximateNumber(it.high)}`,
  'autoscaler-gone': () => t`its autoscaler is gone`,
  'load-unmeasured': () => t`its load is not being measured, so there is no scale-down`,
  'not-while-unwell': () => t`no scale-down while members are not ready, there is a backlog or an SLO is missed`,
  'not-during-incident': (it: { incident: string }) => t`no scale-down during ${it.incident}`,
  'switched-off': () => t`it was scaled to zero externally, and is left at zero`,
  'cold-start-counted': (it: { waitMs: number; maxMs: number }) =>
    t`cold start: the first request will wait ${formatRoundedDuration(it.waitMs)}; the limit is ${formatRoundedDuration(it.maxMs)}`,

  // Reasons for other planned changes.
  'peak-use': (it: { peak: number; limit: number; unit: string; days: number }) =>
    t`no member used more than ${formatMetricValue(it.peak, it.unit)} of ${formatMetricValue(it.limit, it.unit)} in ${countedText(it.days, 'day')}`,
  'quietest-before': (it: { latestMs: number }) =>
    t`no lower load is forecast before ${formatDateTimeWithZone(it.latestMs)}, the latest start time of the job`,
  'give-back-due': (it: { dueAtMs: number }) => t`due ${formatDateTimeWithZone(it.dueAtMs)}, if the cause stays away`,
  'node-spare': (it: { spare: number }) =>
    t`the other nodes have enough capacity for the next hour, with ${it.spare} to spare`,
  'node-needed': (it: { spare: number }) =>
    t`the active nodes cannot carry the forecast load and keep ${it.spare} spare`,
  'drain-pays': (it: { how: string; probability: number; savedMs: number; costMs: number }) =>
    t`${term(it.how)}, ${percentText(it.probability)} likely: draining saves ${formatRoundedDuration(it.savedMs)} of member time and costs ${formatRoundedDuration(it.costMs)}`,
  'scored-not-rehearsed': () => t`planned capacity is scored against the actual load: homeostat report --period week`,

  // Guard checks of planned capacity.
  'within-capacity': () => t`within the limits of \`capacity:\``,
  'capacity-not-planned': () => t`the policy has no \`capacity:\``,
  'only-recommends': () => t`the policy allows only recommendations`,
  'below-floor': (it: { to: number; floor: number }) => t`${it.to} is below the floor of ${it.floor}`,
  'above-ceiling': (it: { to: number; ceiling: number }) => t`${it.to} is above the ceiling of ${it.ceiling}`,
  'planned-too-often': (it: { changes: number }) =>
    t`scale-downs are paused after ${countedText(it.changes, 'planned change')} in the last hour`,
  'left-to-capacity': (it: { why: string }) => t`${it.why}; waived, because \`capacity:\` has its own limit`,
};
