import type { IntegrationContext } from '../../agent/integration.ts';
import type { ApiCallBudget, Clock, PastTime } from '../../agent/ports.ts';
import { confirmedAmong, type Profile } from '../../config/profile.ts';
import { builtInProfiles } from '../../config/profile-files.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { MetricSli } from '../../model/telemetry/metric-sli.ts';
import { minuteMs } from '../../model/time.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import type { HttpEndpoint } from './client.ts';
import type { DeclaredQueue } from './queues/declared-queue.ts';
import type { DeclaredResource } from './resources/declared-resource.ts';
import type { LabelSelector } from './rules.ts';

/** A Prometheus server and the options for querying it. */
export interface PrometheusSource {
  readonly server: HttpEndpoint;
  readonly only: LabelSelector;
  readonly series?: readonly CustomSeries[] | undefined;
  readonly queues?: readonly DeclaredQueue[] | undefined;
  readonly resources?: readonly DeclaredResource[] | undefined;
  readonly metricSlis?: readonly MetricSli[] | undefined;
  readonly watchCounters?: boolean | undefined;
  readonly findLimits?: boolean | undefined;
  readonly metricSettings?: IntegrationContext['metricSettings'];
  /** Default: the built-in profiles. A function gives those of the moment. */
  readonly profiles?: readonly Profile[] | (() => readonly Profile[]);
  /** The configured poll interval. */
  readonly everyMs?: number | undefined;
  /** Called for each answered query, with the number of series returned. */
  readonly onAnswer?: (series: number) => void;
  /** Call rate limit; unlimited if absent. */
  readonly calls?: ApiCallBudget | undefined;
  /** Makes queries read the server as of this clock's time. */
  readonly past?: (PastTime & { readonly clock: Clock }) | undefined;
}

export type PrometheusResult<Value> = { readonly ok: true; readonly found: Value } | HttpFailure;

/** A series that the user defines by a name and a PromQL query. */
export interface CustomSeries {
  readonly name: string;
  readonly of: EntityRef;
  readonly query: string;
}

export const profilesOf = ({ profiles = builtInProfiles }: Pick<PrometheusSource, 'profiles'>): readonly Profile[] =>
  typeof profiles === 'function' ? profiles() : profiles;

export const confirmedProfilesOf = (source: Pick<PrometheusSource, 'profiles'>) => confirmedAmong(profilesOf(source));

/** The step of a replay that passes over several of a daemon's polls at once. */
export function coarseStepMsOf({ past }: PrometheusSource): number | undefined {
  return past?.steps !== undefined && past.steps.stepMs >= minuteMs ? past.steps.stepMs : undefined;
}
