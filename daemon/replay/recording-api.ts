import type { AgentOptions } from '../../agent/agent-state.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import type { LiveAgentApi } from '../live-api.ts';
import { exportIncident } from './export-incident.ts';
import type { Recorder } from './recorder.ts';

/** Records what is pushed to the API, and lets it export incidents. */
export function recordingAgentApi<Api extends LiveAgentApi>(recorder: Recorder, options: AgentOptions, api: Api): Api {
  const added: Pick<AgentApi, 'observe' | 'exportIncident'> = {
    observe(source, observations, from) {
      api.observe(source, observations, from);
      recorder.add({ source, observations, isPushed: true });
    },
    exportIncident: (incident) => exportIncident(incident, recorder.chunks(), options, api.acting()?.guard.policy),
  };
  return { ...api, ...added };
}
