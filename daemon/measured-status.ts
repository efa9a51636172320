import type { AgentState } from '../agent/agent-state.ts';
import { supportedHorizonMs } from '../agent/analyze/predict/resources/tracks.ts';
import { unwatchedResources } from '../agent/monitor/resources/unwatched.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { secondMs } from '../model/time.ts';
import type { AgentStatus } from '../views/agent-api.ts';
import { applicationsView } from '../views/work/charts.ts';

type MeasuredStatus = Pick<AgentStatus, 'applications' | 'predictionHorizonMs' | 'notWatched'>;

const latest = new WeakMap<AgentState, { readonly second: number; readonly status: MeasuredStatus }>();

/** The part of the status that reads histories. Each open screen asks for it, so it is kept for a second. */
export function measuredStatusOf(agent: AgentState, nowMs: number): MeasuredStatus {
  if (agent.monitor.observedInventory === null) return {};
  const [known, second] = [latest.get(agent), Math.floor(nowMs / secondMs)];
  if (known?.second === second) return known.status;
  const predictionHorizonMs = supportedHorizonMs(agent.analysis.resources);
  const notWatched = renderForDisplay(unwatchedResources(agent.monitor));
  const status = {
    applications: applicationsView(agent.monitor, nowMs),
    ...(predictionHorizonMs > 0 && { predictionHorizonMs }),
    ...(notWatched.length > 0 && { notWatched }),
  };
  latest.set(agent, { second, status });
  return status;
}
