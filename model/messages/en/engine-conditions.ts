import type { EngineCondition } from '../../conditions/engine-condition.ts';
import { formatTimeWithZone } from '../../text.ts';
import { t, term } from '../language.ts';
import { formatMetricValue, formatRoundedDuration } from './numbers.ts';

export const engineConditionMessages = {
  // Do not rename this statement code or its `complaint` value: journals store both names.
  complaint: ({ complaint: condition }: { complaint: EngineCondition }) => whatOf(condition),
  'state-hidden': ({ detail }: { detail: string }) => t`its engine-reported state is unreliable: ${detail}`,
  'restart-asked': ({ left }: { left: number }) => t`an operator requested a rolling restart; ${left} members are left`,
};

const percent = (ratio: number): string => `${Math.round(100 * ratio)} %`;

function stalledText(it: Extract<EngineCondition, { kind: 'consumer-stalled' }>): string {
  const what = t`no commit since ${formatTimeWithZone(it.sinceMs)} in ${it.stalled} of ${it.partitions} partitions (${it.detail}) while the log end moves; lag ${it.lag}`;
  if (it.isExplained) return what;
  if (it.isStandalone)
    return t`${what}; its client assigns itself partitions, as a stream job does, and the cause is unknown: check that the job runs and completes checkpoints`;
  return it.hasMembers
    ? t`${what}; the cause is unknown, as the brokers show none: check that the consumers run, and what they wait for`
    : t`${what}; the group has no members: start its consumers, or accept the incident if the group is retired`;
}

function whatOf(it: EngineCondition): string {
  switch (it.kind) {
    case 'unheard':
      return t`its process is running, but its cluster gets no heartbeat from it`;
    case 'answers-late':
      return t`its ${term(it.what)} take ${formatRoundedDuration(it.tookMs)}, those of its peers ${formatRoundedDuration(it.peersMs)}`;
    case 'disk-offline':
      return t`a disk is offline: ${it.detail}`;
    case 'unfit':
      return t`its cluster reports it as unhealthy: ${it.detail}`;
    case 'unbalanced':
      return it.what === 'leaders'
        ? t`${percent(it.ratio)} of its leaders are not the preferred ones`
        : t`disk usage differs by ${percent(it.ratio)} between its members`;
    case 'client-floods':
      return t`the client ${it.clientId} writes ${formatMetricValue(it.bytesPerS, 'By')} a second to one broker`;
    case 'consumer-stalled':
      return stalledText(it);
    case 'job-looping':
      return [t`restarted ${it.restarts} times without progress: ${it.detail}`, ...restoreHints(it)].join('; ');
    case 'job-state-lost':
      return t`began without its state; the previous run's last checkpoint is ${it.detail}. Resume the job from it, or take a savepoint to accept the new state`;
    case 'job-saturated':
      return t`${it.detail} is busy ${percent(it.busyRatio)} of its time`;
    case 'job-waiting':
      return t`waiting for resources: ${it.detail}`;
    case 'checkpoints-fail':
      return t`its checkpoints fail: ${it.detail}`;
    case 'job-stalled':
      return t`none of its tasks has finished for ${formatRoundedDuration(it.forMs)}`;
    case 'job-behind':
      return t`its watermark is ${formatRoundedDuration(it.forMs)} behind`;
  }
}

function restoreHints({ savepoint, isIoError }: Extract<EngineCondition, { kind: 'job-looping' }>): string[] {
  if (isIoError) return [t`a savepoint does not fix an I/O error: check the job's sources and sinks`];
  if (savepoint === undefined) return [];
  const [age, maxAge] = [savepoint.ageMs, savepoint.maxAgeMs].map(formatRoundedDuration);
  return [t`its last savepoint is ${age} old (\`savepointMaxAge\` is ${maxAge})`];
}
