import { isCondition, type Signal } from '../../../model/signal.ts';
import type { SignalGroup } from './anchor.ts';
import { byDepth } from './coverage.ts';

export function intrusionOf({ condition }: Signal): string | undefined {
  return condition?.security?.intrusion;
}

/**
 * One group for each intrusion. It takes in no other signal: whoever can fail a login must not be able to hide a crash on
 * the same host.
 */
export function groupByIntrusion(signals: readonly Signal[]): SignalGroup[] {
  const steps = signals.filter(isCondition).filter((signal) => intrusionOf(signal) !== undefined);
  return [...Map.groupBy(steps, intrusionOf).values()].map((own) => {
    const lead = own.map(({ condition }) => condition).sort(byDepth)[0]!;
    return { anchor: lead.entity, signals: own, lead };
  });
}
