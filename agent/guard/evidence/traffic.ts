import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { trendOf } from '../../analyze/activity/stops.ts';
import { type EvidenceCase, replicasIn } from './evidence-case.ts';

/**
 * The traffic of a workload's only replica, if it has been at least as high since the fault as while the work went well. A
 * light application never reaches the fixed threshold of an idle process, even in the middle of a transfer.
 */
export function undiminishedTrafficOf(
  instance: Instance,
  given: EvidenceCase,
  directions: readonly ('sent' | 'received')[],
): Statement | null {
  const activity = given.monitor.activity.of(instance.workloadId);
  if (activity === undefined || replicasIn(given, instance.workloadId).length !== 1) return null;
  const trends = directions.map((direction) => trendOf(activity[direction], given.facts.causeSinceMs, given.nowMs));
  const [perS, usualPerS] = [
    sum(trends.map((trend) => trend?.perS ?? Number.NaN)),
    sum(trends.map((trend) => trend?.usualPerS ?? Number.NaN)),
  ];
  const kibibytes = (bytes: number) => (bytes / 1_024).toFixed(1);
  const text = phrase('{0} moves {1} KiB/s over the network, and moved {2} KiB/s while it worked');
  return perS >= usualPerS ? templated(text, instance.id, kibibytes(perS), kibibytes(usualPerS)) : null;
}
