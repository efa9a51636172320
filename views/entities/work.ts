import { t } from '../../model/messages/language.ts';
import type { SliStatus } from '../../model/telemetry/application-work.ts';
import { trafficFigures } from '../map/traffic.ts';
import { sliCountsText } from '../work/text.ts';
import type { Standing } from './health.ts';
import type { EntitySources } from './sources.ts';
import type { EntityRow } from './types.ts';

/** The most telling of a workload's own SLIs. */
const sliOf = ({ applications }: EntitySources, workloadId: string): SliStatus | undefined =>
  applications?.get(workloadId)?.slis.find((sli) => sli.workloadId === workloadId);

/** A workload whose instances show no fault is called healthy only if it is seen to do good work. */
export function workStanding(sources: EntitySources, workloadId: string): Standing {
  const state = sliOf(sources, workloadId)?.state;
  return state === 'bad' ? ['warning', 'degraded'] : ['ok', state === 'good' ? 'healthy' : 'running'];
}

/** A workload's work, by its SLI or else by its rates. Rates show how much it does, but not whether that is enough. */
export function workOfWorkload(sources: EntitySources, workloadId: string): Pick<EntityRow, 'work'> {
  const { applications, monitor } = sources;
  if (!monitor || !applications?.has(workloadId)) return {};
  const sli = sliOf(sources, workloadId);
  if (sli !== undefined) return { work: { state: sli.state, text: sliCountsText(sli) } };
  const rates = trafficFigures({ ...sources, monitor }, { kind: 'workload', id: workloadId }).join(', ');
  return { work: { state: 'unknown', text: rates || t`its work is not measured` } };
}
