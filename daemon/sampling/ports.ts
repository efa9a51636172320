import type { AgentState } from '../../agent/agent-state.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import type { Clock } from '../../agent/ports.ts';
import type { SampleObservation } from '../../model/observation.ts';
import type { AllowedTarget } from '../looks/look-targets.ts';
import type { SettingsAccess } from './read-settings.ts';

export type SampledAgent = Pick<AgentState, 'monitor'> & {
  readonly analysis: Pick<AgentState['analysis'], 'resources'>;
};

/** How the parts of the sampler reach the engines. */
export interface SamplingPorts {
  readonly clock: Clock;
  /** The names of the integrations whose instances are containers. */
  readonly sources: readonly string[];
  /** Null on a standby, under the emergency stop, and while the calls to the engines are scarce. */
  acting(): SampledAgent | null;
  /** Undefined unless `looks` allows something in the instance. */
  targetOf(monitor: Monitor, instanceId: string): AllowedTarget | undefined;
  mayExec(monitor: Monitor, instanceId: string): boolean;
  accessOf(monitor: Monitor, source: string, instanceId: string): Omit<SettingsAccess, 'target'> | undefined;
  allowedIn(source: string): AllowedTarget['allowed'];
  emit(sample: SampleObservation): void;
}
