import type { Incident } from '../../../model/incident.ts';
import { wellKnown } from '../../../model/metrics.ts';
import { isCondition, type Signal, signalTraits } from '../../../model/signal.ts';

/** Whether signals are enough to open an incident: one hard finding, one telling outlier, or two that agree. */
export function isTrouble(signals: readonly Signal[]): boolean {
  const soft = signals.filter((signal) => signal.severity !== 'info');
  return soft.some(isHard) || soft.length >= 2;
}

function isHard(signal: Signal): boolean {
  if (signal.severity === 'critical') return true;
  const { alone } = signalTraits[signal.kind];
  if (alone === 'by-metric') return wellKnown(signal.metric)?.alone === 'trouble';
  return alone === undefined && signal.severity === 'warning';
}

/**
 * 1: service is lost; 2: an SLO burns, a node or several parts are gone, the next fault would end service, or nobody sees an
 * engine's part of the cluster; 3: one part is gone; 4: a warning.
 */
export function severityOf(signals: readonly Signal[]): Incident['severity'] {
  const conditions = signals.flatMap(({ condition }) => condition ?? []);
  const detected = signals.filter((signal) => !isCondition(signal));
  // A condition knows its impact, however many pods or runs show it.
  const isJudged = conditions.some(({ suspected }) => !suspected);
  return Math.min(
    detectedSeverity(detected, isJudged),
    ...conditions.map((one) => one.severity),
  ) as Incident['severity'];
}

function detectedSeverity(signals: readonly Signal[], isJudged: boolean): Incident['severity'] {
  const critical = signals.filter((signal) => signal.severity === 'critical');
  if (critical.some((s) => s.kind === 'quorum-at-risk' || s.kind === 'inventory-collapsed')) return 1;
  const isExposed = signals.some(({ kind }) => kind === 'slo-burn' || kind === 'quorum-at-risk');
  const isBlind = critical.some(({ kind, entity }) => kind === 'data-stale' && entity.kind === 'cluster');
  const entities = new Set(critical.map((signal) => `${signal.entity.kind}/${signal.entity.id}`));
  if (isExposed || isBlind || (entities.size >= 3 && !isJudged) || critical.some((s) => s.kind === 'node-down'))
    return 2;
  return critical.length > 0 && !isJudged ? 3 : 4;
}
