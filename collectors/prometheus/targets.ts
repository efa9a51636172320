import type { Moment } from './moment.ts';
import type { Labels } from './series.ts';

/** Whom the server asks for metrics. */
export interface Target {
  readonly labels: Labels;
  /** `refuses`: nobody serves there, but the host says so at once. `hangs`: nothing comes back. */
  readonly state: 'answers' | 'refuses' | 'hangs';
}

/** A host refuses within milliseconds what nobody listens for; servers wait ten seconds for an answer. */
const refusedWithinS = 1;

/** Each once, though a server may ask one at several of its pages. */
export function targetsIn(moment: Moment): Target[] {
  const seconds = new Map(
    moment.get('scrape_duration_seconds')?.map(({ labels, value }) => [targetKey(labels), value] as const),
  );
  const targets = new Map<string, Target>();
  for (const { labels, value } of moment.get('up') ?? []) {
    const key = targetKey(labels);
    const isQuick = (seconds.get(key) ?? refusedWithinS) < refusedWithinS;
    const state = value > 0 ? 'answers' : isQuick ? 'refuses' : 'hangs';
    if (state === 'answers' || !targets.has(key)) targets.set(key, { labels, state });
  }
  return [...targets.values()];
}

export const targetKey = ({ job, instance }: Labels): string => `${job} ${instance}`;
