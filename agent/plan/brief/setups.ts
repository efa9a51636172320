import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { looksLikeError } from './logs-section.ts';
import type { BriefScope } from './scope.ts';
import { isBystander } from './subjects.ts';

/** The setups that a brief may quote, the most relevant first. They need the owner's consent and the right to inspect. */
export function setupsOf(scope: BriefScope) {
  if (!scope.mayInspect || !scope.agent.options.advice?.writesRepairs) return [];
  return scope.workloadIds.flatMap((id) => {
    const setup = scope.monitor.setups.of(id);
    return setup === undefined || isBystander(scope.topology, scope.incident, id) ? [] : { id, ...setup };
  });
}

/** In lower case. A name such as `max_connections` stays whole. */
export const wordsOf = (text: string): string[] => text.toLowerCase().match(/[a-z][a-z\d_-]{2,}[a-z\d]/g) ?? [];

/** What has gone wrong since the baseline, in the words of the logs and of the failing probes. */
export const errorsOf = memoizeWeak((scope: BriefScope) => {
  const logged = scope.workloadIds.flatMap((id) => {
    const log = scope.monitor.logHistory.workloads.get(`workload/${id}`);
    return [...(log?.recurring.values() ?? []), ...(log?.rare.values() ?? [])]
      .filter(({ counts, sample }) => counts.lastAtMs > scope.before.toMs && looksLikeError(sample))
      .map(({ sample }) => sample);
  });
  const probed = [...scope.monitor.commands.values()].flatMap(({ last }) =>
    last.result === 'failed' && scope.workloadIds.includes(last.entity.id) ? last.lines : [],
  );
  const text = [...logged, ...probed].join('\n');
  return { text, words: new Set(wordsOf(text)) };
});
