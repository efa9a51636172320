import type { Cost } from '../../capacity/cost.ts';
import type { WarmUpCounts } from '../../capacity/serverless.ts';
import { durationText, formatDateTimeWithZone } from '../../text.ts';
import { t } from '../language.ts';
import { formatCost } from './capacity.ts';
import { formatApproximateNumber, formatRoundedDuration } from './numbers.ts';

type Platform = { platform: string };
type Odds = { coldStarts: number; days: number; idleMs: number; worthMs: number };

const odds = (it: Odds) =>
  t`${it.coldStarts} cold starts at this time of day in ${it.days} days: avoiding one costs ${formatRoundedDuration(it.idleMs)} of idle time, and is worth ${durationText(it.worthMs)}`;

/**
 * Formats the benefit and cost of warm-ups: cold starts avoided, idle replica-hours and unused warm-ups.
 * @param idleCost the cost of the idle replica time
 */
export function formatWarmUps({ avoided, idleMs, warmUps, unused }: WarmUpCounts, idleCost: Cost): string {
  return t`cold starts avoided: ${avoided}, for ${formatApproximateNumber(idleMs / 3_600_000)} idle replica-hours (${formatCost(idleCost)}); warm-ups without traffic: ${unused} of ${warmUps}`;
}

/** Messages of serverless warm-up. */
export const serverlessMessages = {
  'warm-up-pays': odds,
  'warm-up-too-costly': (it: Odds) => t`a warm-up costs more than it saves; ${odds(it)}`,
  'warm-for-event': (it: { why: string }) => t`traffic is announced: ${it.why}`,
  'no-cold-start-expected': () => t`no cold start is expected at this time`,
  'no-traffic-history': (it: { days: number }) => t`a forecast of cold starts needs ${it.days} days of history`,
  'traffic-unmeasured': () => t`its traffic is not measured; name a series as \`load\` under \`capacity.serverless\``,
  'not-scaled-to-zero': () => t`it has a minimum above zero, or has never been observed at zero replicas`,
  'revision-without-traffic': () => t`no traffic is routed to this revision`,
  'minimum-overridden': (it: { untilMs: number }) =>
    t`its minimum was changed during a warm-up; that value stays, and there is no warm-up until ${formatDateTimeWithZone(it.untilMs)}`,
  'warm-up-not-planned': () => t`it is not listed in \`capacity.serverless\``,
  'warm-up-paused': (it: Platform) => t`${it.platform} is paused for it`,
  'warm-up-idle-count': (it: Platform) =>
    t`it has an idle replica count, which ${it.platform} applies regardless of the minimum`,
  'warm-up-managed': (it: Platform) =>
    t`GitOps or an operator owns its ${it.platform} resource, and would revert the minimum`,
  'warm-up-unreadable': (it: Platform) =>
    t`its ${it.platform} resources cannot be read; \`homeostat doctor\` checks the RBAC permissions`,
  'warm-up-not-ready': (it: Platform) => t`${it.platform} reports that it is not ready`,
  'warm-up-invalid': (it: Platform) =>
    t`its ${it.platform} scale bounds are not numbers, or are outside the cluster’s limits`,
  'warm-up-outdated': (it: Platform) =>
    t`this version of ${it.platform} ignores a changed minimum; \`homeostat doctor\` names the version needed`,

  // Guard checks of warm-ups.
  'scaled-by-platform': (it: Platform & { target: string }) =>
    t`${it.platform} sets the replica count of ${it.target}, and would revert a change`,
  'not-serverless': (it: { target: string }) => t`no serverless platform scales ${it.target}`,
  'warmed-too-often': (it: { changes: number }) =>
    t`warm-ups are paused after ${it.changes} planned changes in the last hour`,
};
