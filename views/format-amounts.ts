import { t, term } from '../model/messages/language.ts';
import type { PredictedEffect } from '../model/plan.ts';
import { wellKnownMetric } from '../model/telemetry/metrics.ts';
import { confidenceText, durationText, entityDisplayName, escapeForDisplay } from '../model/text.ts';
import { minuteMs } from '../model/time.ts';

const kibibyte = 1_024;

/** Formats a value with its unit in at most nine characters: `204MiB`, `63%`, `41.2k`, `6.1s`. */
export function compactMetricValueText(value: number, unit: string): string {
  switch (unit) {
    case 'By':
    case 'bytes':
      return bytesText(value);
    case 'ratio':
    case '1':
      return `${Math.round(value * 100)}%`;
    case 'ms':
      return Math.abs(value) < minuteMs ? `${(value / 1_000).toFixed(1)}s` : `${(value / minuteMs).toFixed(1)}min`;
    case 's':
      return `${value.toFixed(1)}s`;
    default:
      return countText(value);
  }
}

function bytesText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(
    units.length - 1,
    Math.max(0, Math.floor(Math.log(Math.max(1, Math.abs(bytes))) / Math.log(kibibyte))),
  );
  const amount = bytes / kibibyte ** power;
  return `${amount >= 100 ? Math.round(amount) : Number(amount.toFixed(1))}${units[power]}`;
}

function countText(count: number): string {
  if (Math.abs(count) >= 1e6) return `${(count / 1e6).toFixed(1)}M`;
  if (Math.abs(count) >= 1e4) return `${(count / 1e3).toFixed(1)}k`;
  return String(Number(count.toFixed(Math.abs(count) < 10 ? 2 : 0)));
}

/** Formats a plan's predicted effect: `memory.usage of worker-6 below 358MiB within 2 min (0.90)`. */
export function predictedEffectText({
  metric,
  entity,
  becomes,
  value,
  withinMs,
  probability,
}: PredictedEffect): string {
  const unit = wellKnownMetric(metric)?.unit ?? '';
  const amount = compactMetricValueText(value, unit);
  return t`${escapeForDisplay(metric, 100)} of ${entityDisplayName(entity)} ${term(becomes)} ${amount} within ${durationText(withinMs)} (${confidenceText(probability)})`;
}

/** Suffix for a measured value that says whether it met the expectation; empty if that is not known yet. */
export function expectationMetSuffix(held: boolean | null): string {
  return held === null ? '' : held ? t` (as expected)` : t` (not as expected)`;
}
