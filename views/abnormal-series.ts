import type { SeriesDeviation } from '../model/investigation/inspection.ts';
import { t } from '../model/messages/language.ts';
import { formatTimeOfDay } from '../model/text.ts';

/** A series of an incident's suspect that left its baseline. Its text is redacted and escaped. */
export interface AbnormalSeries extends SeriesDeviation {
  readonly entity: string;
  readonly atMs: number;
}

export function abnormalSeriesText({ atMs, entity, series, isRate, baseline, value }: AbnormalSeries): string {
  const shown = (one: number) => `${Number(one.toPrecision(3))}${isRate ? '/s' : ''}`;
  return `${formatTimeOfDay(atMs)} ${entity}: ${t`${series} is ${shown(value)}; baseline ${shown(baseline)}`}`;
}
