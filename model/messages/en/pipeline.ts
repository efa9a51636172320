import { durationText, formatDateTimeWithZone, numberText, percentText } from '../../text.ts';
import { t, translated } from '../language.ts';
import { formatApproximateNumber } from './numbers.ts';

type Quiet = { stage: string; sinceMs: number };

export const pipelineMessages = {
  'stage-stalled': ({ stage, sinceMs }: Quiet) =>
    t`${stage} is running, but has delivered nothing since ${formatDateTimeWithZone(sinceMs)}`,
  'stage-silent': ({ stage, sinceMs }: Quiet) =>
    t`No record has reached ${stage} since ${formatDateTimeWithZone(sinceMs)}`,
  'stage-starved': ({ stage, sinceMs }: Quiet) =>
    t`${stage} has had no input since ${formatDateTimeWithZone(sinceMs)}, because a stage before it has stalled`,
  'stage-errors': ({ stage, share, usual }: { stage: string; share: number; usual: number }) =>
    t`${percentText(share)} of the records of ${stage} fail; usually ${percentText(usual)}`,
  'stage-usual': ({ perS, periodMs, pauseMs }: { perS: number; periodMs: number | null; pauseMs: number }) => {
    const rate = formatApproximateNumber(perS);
    if (periodMs !== null) return t`Usually ${rate} records a second, in a run every ${durationText(periodMs)}`;
    return pauseMs === 0
      ? t`Usually ${rate} records a second, without a pause`
      : t`Usually ${rate} records a second, with pauses of up to ${durationText(pauseMs)}`;
  },
  'stage-cause': ({ template, entity }: { template: string; entity: string }) =>
    translated(template).replace('*', () => entity),
  'records-lost': ({ entity, count, isLowerBound }: { entity: string; count: number; isLowerBound?: boolean }) =>
    isLowerBound
      ? t`${entity} lost at least ${numberText(count)} records`
      : count === 1
        ? t`${entity} lost 1 record`
        : t`${entity} lost ${numberText(count)} records`,
  'awaits-delivery': ({ entity }: { entity: string }) => t`waiting for records to pass ${entity} again`,
  'awaits-loss-accepted': ({ incident }: { incident: string }) =>
    t`lost data does not recover; once it is replayed or written off, run: homeostat incident accept ${incident} --why "loss handled"`,
};
