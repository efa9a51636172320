import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { partialActionResponse } from '../../../model/actions/action-answer.ts';
import { type DockerActionCall, readMembers, resumableResponse, targetWorkloadIdOf } from '../action-call.ts';
import { containerInstanceIdOf, containerWorkloadIdOf } from '../container.ts';
import type { SwapResult } from './swap.ts';

interface Recovered {
  readonly ends: readonly SwapResult[];
  readonly intendedAtMs: number;
  /** The action's own read-back, which knows only whether its goal is reached. */
  readonly inspect: (call: DockerActionCall) => Promise<EngineActionResponse>;
}

/** The result of an action whose replacements have ended. One that has changed something is never `refused`. */
export async function readBackAfterRecovery(
  call: DockerActionCall,
  { ends, intendedAtMs, inspect }: Recovered,
): Promise<EngineActionResponse> {
  const [effect, members] = await Promise.all([inspect(call), readMembers(call)]);
  const detail = [effect.detail, ...ends.map((ended) => ended.detail)].join('; ');
  if (effect.status !== 'ok' && ends.some(({ end }) => end === 'reversed')) return partialActionResponse(detail);
  if (effect.status !== 'refused') return { ...effect, detail };
  if (ends.length > 0) return resumableResponse(detail);
  // A reversal that an earlier agent has completed leaves no trace but this start.
  const wasRestarted = (member: ContainerInspectInfo) =>
    containerWorkloadIdOf(member) === targetWorkloadIdOf(call) &&
    member.RestartCount === 0 &&
    Date.parse(member.Created) < intendedAtMs &&
    Date.parse(member.State.StartedAt) > intendedAtMs;
  const { spec } = call;
  const isVariable = spec.name === 'setting.change' && spec.params.setting.applies === 'recreate';
  const replaces = isVariable || spec.name === 'workload.rollback' || spec.name === 'change.revert';
  const restarted = replaces && members.find(wasRestarted);
  return restarted
    ? partialActionResponse(`${detail}; ${containerInstanceIdOf(restarted)}: the old container was started again`)
    : effect;
}
