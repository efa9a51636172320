import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Exhaustion, ExhaustionStage } from '../../model/prediction/exhaustion.ts';
import { exhaustionHorizonMs } from '../../model/prediction/predictor.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import type { Signal } from '../../model/signal.ts';
import type { Knowledge } from './knowledge-types.ts';

/** A resource that an incident is about. The times are the 80 % band of when it runs out, and far off without a limit. */
export interface IncidentExhaustion {
  readonly signal: Signal;
  readonly exhaustion: Exhaustion;
  readonly soonestAtMs: number;
  readonly expectedAtMs: number;
  readonly latestAtMs: number;
}

export const isUrgentStage = (stage: ExhaustionStage): boolean => stage === 'page' || stage === 'full';

/** The incident's resources that will run out or have, soonest first. Pushed telemetry can be forged, and is left out. */
export function exhaustionsOfIncident(
  { signals, forecasts }: Pick<Knowledge, 'signals' | 'forecasts'>,
  { signalIds, trust }: Incident,
): IncidentExhaustion[] {
  if (trust === 'pushed') return [];
  return signalIds
    .flatMap((id): IncidentExhaustion[] => {
      const signal = signals.get(id);
      if (signal === undefined || signal.trust === 'pushed' || exhaustionOfSignal(signal) === undefined) return [];
      const forecast = forecasts.get(`${entityKey(signal.entity)} ${signal.metric}`);
      if (!forecast?.exhaustion || forecast.standsForMs === 0) return [];
      const { atMs, limit, exhaustion } = forecast;
      const at = (inMs?: number | null) => atMs + (limit === null ? exhaustionHorizonMs : (inMs ?? 0));
      const [soonestAtMs, expectedAtMs] = [at(limit?.crossMsP10), at(limit?.crossMsP50)];
      return [{ signal, exhaustion, soonestAtMs, expectedAtMs, latestAtMs: at(limit?.crossMsP90) }];
    })
    .sort((a, b) => a.soonestAtMs - b.soonestAtMs);
}

export function urgentExhaustionsOf(
  knowledge: Pick<Knowledge, 'signals' | 'forecasts'>,
  incident: Incident,
): IncidentExhaustion[] {
  return exhaustionsOfIncident(knowledge, incident).filter(({ exhaustion }) => isUrgentStage(exhaustion.stage));
}
