import { dockerComposeLabels } from '../../../engines/docker/container.ts';
import { containerStatsToSamples } from '../../../engines/docker/stats.ts';
import type { EngineSummary } from '../engine.ts';
import type { MoveKind } from '../move.ts';
import type { ComposeEvidence } from './record.ts';
import { statsOf } from './stats.ts';

/** In a deploy, Compose renames the new container after it has destroyed the old one. */
const undoneByEvent: Readonly<Record<string, MoveKind>> = {
  create: 'undo',
  rename: 'undo',
  update: 'raise-limit',
  destroy: 'recreate',
};

export function summarizeCompose({ events, containers }: ComposeEvidence): EngineSummary {
  return {
    changes: events.flatMap(({ Action, Actor, timeNano }) => {
      const [service, undoneBy] = [Actor.Attributes?.[dockerComposeLabels.service], undoneByEvent[Action]];
      return service && undoneBy ? { atMs: timeNano / 1e6, service, undoneBy } : [];
    }),
    series: Object.entries(containers).flatMap(([id, container]) => {
      const service = container.states[0]?.[1]?.Config.Labels[dockerComposeLabels.service] ?? '';
      const samples = statsOf(container).flatMap(([, frame]) => containerStatsToSamples(id, frame, null));
      return [...Map.groupBy(samples, ({ name }) => name).values()].map((ofMetric) => ({
        service,
        points: ofMetric.map(({ observedAtMs, value }) => [observedAtMs, value] as const),
      }));
    }),
  };
}
