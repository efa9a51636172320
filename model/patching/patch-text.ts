import { t } from '../messages/language.ts';
import { durationText } from '../text.ts';
import type { HostPackages, VulnerabilityFeed } from './patch.ts';

export const isVulnerabilityFeedHealthy = ({ error, isStale }: VulnerabilityFeed): boolean =>
  error === null && isStale !== true;

/** Describes a vulnerability feed's age and any error, such as `KEV kev.json is stale: 9 d old`. */
export function describeVulnerabilityFeed(
  { kind, source, publishedAtMs, isStale, error }: VulnerabilityFeed,
  nowMs: number,
): string {
  const name = `${kind.toUpperCase()} ${source}`;
  if (publishedAtMs === null) return t`${name} cannot be read, so updates are ranked without it: ${error ?? ''}`;
  const age = durationText(Math.max(0, nowMs - publishedAtMs));
  const text = isStale ? t`${name} is stale: ${age} old` : t`${name} is ${age} old`;
  return error === null ? text : `${text}; ${error}`;
}

export const describeReleaseLock = ({ release, setting }: NonNullable<HostPackages['releaseLock']>): string =>
  t`it is locked to release ${release} (${setting})`;
