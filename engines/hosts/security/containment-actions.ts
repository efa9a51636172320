import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../../model/actions/action-answer.ts';
import { containmentSubjectsOf } from '../../../model/actions/containment-subjects.ts';
import type { ActionSpec, BuiltInActionName } from '../../../model/actions.ts';
import type { ActionRequest } from '../../shared/polled-engine.ts';
import {
  type HostActionHandler,
  type HostFeatureContext,
  hostRefusedExitCode,
  type RunningHostFeature,
  type SshHost,
} from '../feature.ts';
import { hostActionArrivalMsMax } from '../reboot.ts';
import { containmentSectionName, type HostContainmentKind } from './containment-script.ts';
import type { ContainmentState } from './containment-state.ts';
import { hostAndUnitOf } from './unit-entity.ts';

interface HandlerContext extends Pick<HostFeatureContext, 'hosts' | 'clock'> {
  readonly states: ReadonlyMap<SshHost, ContainmentState>;
  enabled(host: SshHost): readonly HostContainmentKind[];
}

const blockArguments = ({ forMs, addresses }: { readonly forMs: number; readonly addresses: readonly string[] }) => [
  `${Math.ceil(forMs / 1_000)}`,
  ...addresses,
];

export function containmentHandlers(
  context: HostFeatureContext,
  states: HandlerContext['states'],
  enabled: HandlerContext['enabled'],
): NonNullable<RunningHostFeature['actions']> {
  const handlerContext = { ...context, states, enabled };
  return {
    'evidence.save-host': evidenceHandler(handlerContext),
    'traffic.block-address': handler(handlerContext, 'block', 'block', blockArguments),
    'traffic.block-destination': handler(handlerContext, 'block', 'block', blockArguments),
    'traffic.unblock-address': handler(handlerContext, 'block', 'unblock', ({ addresses }) => addresses),
    'instance.throttle': handler(handlerContext, 'throttle', 'throttle', ({ unit, cpuCores }) => [
      unit,
      `${Math.round(100 * cpuCores)}`,
    ]),
    'instance.unthrottle': handler(handlerContext, 'throttle', 'unthrottle', ({ unit }) => [unit]),
    'account.lock': handler(handlerContext, 'lock', 'lock', ({ account }) => [account]),
    'account.unlock': handler(handlerContext, 'lock', 'unlock', ({ account }) => [account]),
  };
}

/** @param command the host command that applies this kind of containment, or the one that reverts it */
function handler<Name extends BuiltInActionName>(
  { hosts, clock, states, enabled }: HandlerContext,
  kind: HostContainmentKind,
  command: string,
  argsOf: (params: ActionRequest<Name>['spec']['params']) => readonly string[],
): HostActionHandler<Name> {
  /**
   * Reads the host's containment state to see whether the action took effect. The command's exit code is not trusted
   * for this.
   */
  const inspect = async ({ spec, signal }: ActionRequest<Name>) => {
    const { host } = hostAndUnitOf(hosts, spec.target);
    await host.refresh([containmentSectionName], signal);
    const state = states.get(host);
    if (state === undefined) throw new Error(`the containment state of ${host.name} cannot be read`);
    const names = containmentSubjectsOf(spec as ActionSpec);
    const found = state.contained.filter((one) => one.kind === kind && names.includes(one.name));
    const isDone = command === kind ? found.filter((one) => one.isInForce).length === names.length : found.length === 0;
    const detail = `${host.name} ${isDone ? 'shows' : 'does not show'} the effect of \`${command}\``;
    return { isDone, isBegun: command === kind && found.length > 0, detail };
  };
  return {
    async prepare(request) {
      const { spec, signal } = request;
      const { host, unit } = hostAndUnitOf(hosts, spec.target);
      if (!enabled(host).includes(kind)) throw new Error(`the setting \`containment.${kind}\` is off for ${host.name}`);
      const args = argsOf(spec.params);
      if (unit !== null && unit !== args[0]) throw new Error(`${args[0]} is not the unit of ${spec.target.id}`);
      return async () => {
        const { code, lines } = await host.call(command, args, signal);
        const output = lines.join(' ').slice(0, 300);
        if (code === hostRefusedExitCode) return refusedActionResponse(output);
        const { isDone, detail } = await inspect(request);
        return isDone ? okActionResponse(detail) : partialActionResponse(`${detail}: ${output}`);
      };
    },
    async readBack(request, intendedAtMs) {
      const { isDone, isBegun, detail } = await inspect(request);
      if (isDone) return okActionResponse(detail);
      if (clock.nowMs() - intendedAtMs < hostActionArrivalMsMax) return unknownActionResponse(detail);
      return { status: isBegun ? 'partial' : 'refused', detail };
    },
  };
}

/**
 * Handles the action that collects evidence from a host. It changes nothing, so checking its result later simply runs
 * it again.
 */
function evidenceHandler({ hosts }: HandlerContext): HostActionHandler<'evidence.save-host'> {
  const read = async ({ spec, signal }: ActionRequest<'evidence.save-host'>): Promise<EngineActionResponse> => {
    const { host, unit } = hostAndUnitOf(hosts, spec.target);
    const { code, lines } = await host.call('evidence', unit === null ? [] : [unit], signal);
    if (code !== 0) return refusedActionResponse(lines.join(' ').slice(0, 300));
    return { status: 'ok', detail: `read ${lines.length} lines from ${host.name}`, evidence: lines };
  };
  return { prepare: async (request) => () => read(request), readBack: read };
}
