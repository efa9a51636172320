import { resultsOfSli } from '../../monitor/command-results.ts';
import { sameFaultMs } from '../incidents/timing.ts';
import type { ServiceScope } from '../services/readings.ts';
import { slisBeside } from './bad-work.ts';
import { readSli } from './read-sli.ts';

/**
 * Marks each failing probe as suspect if counted work of its kind has stayed good since its first failure, and no counted
 * work is bad. It stays suspect until it passes, so that the next lull does not turn it into harm.
 */
export function markSuspectProbes(scope: ServiceScope): void {
  for (const probe of scope.monitor.work.list()) {
    const results = resultsOfSli(scope.monitor, probe);
    if (!results?.failingSinceMs || results.suspicion === 'missing') continue;
    const { failingSinceMs: sinceMs, last, suspicion } = results;
    const counted = slisBeside(scope, [probe.workloadId]).filter((sli) => sli.isTrusted && sli.source !== 'probe');
    if (counted.some((sli) => readSli(scope, sli, { onsetMs: sinceMs }).state === 'bad')) {
      // Work that had begun before a fault may still have ended well.
      if (scope.nowMs - sinceMs < sameFaultMs) results.suspicion = null;
    } else if (suspicion === null) {
      const alike = counted.filter(({ unit, cannotConfirm }) => unit === last.probe?.work && !cannotConfirm);
      const readings = alike.map((sli) => readSli(scope, sli, { sinceMs, onsetMs: sinceMs }));
      // Of several kinds of job, the probe may imitate the one that has stopped.
      const hasStopped = readings.some(({ state, usual }) => state !== 'good' && usual.goodPerMs > 0);
      if (!hasStopped && readings.some(({ state }) => state === 'good')) results.suspicion = 'work-is-good';
    }
  }
}
