import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { actionDeduplicator } from '../shared/action-deduplicator.ts';
import { type Preflight, preflightOf } from '../shared/preflight.ts';
import { CommandCalls } from '../shared/written/command-calls.ts';
import { writtenPreviewOf } from '../shared/written/refused-step.ts';
import { type DockerActionCall, dockerErrorToActionResponse, readMembers } from './action-call.ts';
import { dockerActions } from './actions.ts';
import type { DockerChangeHistory } from './changes/change-history.ts';
import type { DockerChangeKind } from './changes/recorded.ts';
import { readBackDockerUndo, undoDockerChange } from './changes/undo.ts';
import {
  createLazyDockerClient,
  type DockerAddress,
  dockerErrorMessage,
  type LazyDockerClient,
  readOnlyDockerClient,
} from './client.ts';
import type { ContainerInspections } from './container-inspections.ts';
import {
  readBackContainerNetwork,
  readBackContainerRestart,
  readBackContainerState,
  reconnectContainer,
  restartContainer,
  startContainer,
  stopContainer,
} from './instance-actions.ts';
import { ContainerLifecycles } from './lifecycles.ts';
import type { RemovedContainers } from './removed-containers.ts';
import { LongCalls } from './replace/long-calls.ts';
import { readBackAfterRecovery } from './replace/read-back.ts';
import { ReplacementRecovery } from './replace/recovery.ts';
import { patiently } from './replace/swap.ts';
import { readBackContainerLimits, setContainerResources } from './resources.ts';
import { readBackContainerRollback, rollBackContainers } from './rollback.ts';
import { runInContainers } from './run-command.ts';
import { readBackDockerScale, scaleDockerWorkload } from './scale.ts';
import type { ContainerVersionHistory } from './versions.ts';
import { previewDockerCommand, runDockerCommand } from './written/command.ts';
import { changeDockerSetting, previewDockerSetting, readBackDockerSetting } from './written/setting.ts';
import type { WrittenStepOptions } from './written/step-checks.ts';
import { TemporaryContainers } from './written/temporary-containers.ts';

export interface DockerActuatorOptions extends WrittenStepOptions {
  /** Label that the cluster's containers carry, such as `homeostat.cluster=orders-local`; others are never touched. */
  readonly label: string;
  readonly address?: DockerAddress;
  /** An instance's last known network address, used if it has no `homeostat.address` label. */
  readonly lastAddressOf?: (instanceId: string) => string | null;
  /** Removed containers, so that they can be recreated. */
  readonly removed?: Pick<RemovedContainers, 'of' | 'missed'>;
  /**
   * Tracks which containers are shutting down. Pass the collector's instance, because only the collector receives
   * Docker's events.
   */
  readonly lifecycles?: ContainerLifecycles;
  /** The collector's inspections, so that an action need not repeat those of unchanged containers. */
  readonly inspections?: ContainerInspections;
  /** Container settings of earlier versions, as recorded by the collector. Without them, rollbacks are refused. */
  readonly versions?: ContainerVersionHistory | undefined;
  /** The collector's change history. Without it, no change can be undone. */
  readonly changes?: DockerChangeHistory;
}

/** The actions whose effect can be read back. */
type SupportedSpec = Extract<ActionSpec, { name: Exclude<(typeof dockerActions)[number], 'command.run'> }>;

const previewTimeoutMs = 20_000;

/**
 * Creates the actuator, which runs actions on one Docker Engine. It sends no request after an action's timeout, because
 * another agent process may be the leader by then and Docker cannot reject the old one (docs/adr/0003).
 * Only a change of a workload that has begun goes on, until it is finished or reversed.
 */
export function dockerActuator(options: DockerActuatorOptions): Actuator {
  const docker = createLazyDockerClient(options.address);
  const once = actionDeduplicator();
  const actions: ReadonlySet<ActionName> = new Set(dockerActions);
  const lastAddressOf = options.lastAddressOf ?? (() => null);

  const open = callOpener(options, docker);
  const recovery = new ReplacementRecovery(docker, options.label, options.inspections);
  const [longCalls, commands] = [new LongCalls(), new CommandCalls()];
  const temporaries = new TemporaryContainers(docker, options.label);

  const execute = async (call: ActionCall, preflight?: Preflight): Promise<EngineActionResponse> => {
    const opened = await open(call, Date.now() + call.timeoutMs, AbortSignal.timeout(call.timeoutMs), preflight);
    const { spec } = call;
    const failed = (error: unknown) => dockerErrorToActionResponse(error, opened);
    if (spec.name === 'command.run') return runDockerCommand({ ...opened, spec }, temporaries, options).catch(failed);
    if (call.command) return runInContainers(opened, call.command).catch(failed);
    if (!isSupported(call.spec))
      return refusedActionResponse(`the Docker integration does not support ${call.spec.name}`);
    const isLong = isOfWorkload(call) && !preflight;
    const timedOut = whenAborted(opened.signal, () => {
      if (opened.sent.count === 0) return refusedActionResponse(`not started within ${call.timeoutMs} ms`);
      return isLong ? goesOn : unknownActionResponse(`the engine has not answered within ${call.timeoutMs} ms`);
    });
    const work = () =>
      perform(opened as DockerActionCall<SupportedSpec>, lastAddressOf, { ...options, temporaries }).catch(failed);
    if (!isLong) return Promise.race([work(), timedOut]);
    const ownWork = () => recovery.during(call, () => asOwnChange(call.spec, options.changes, work));
    return longCalls.answer(call.actionId, ownWork, timedOut);
  };

  const readBackEffect = async (call: ActionCall, intendedAtMs: number): Promise<EngineActionResponse> => {
    if (call.spec.name === 'command.run') return commands.readBack(call);
    if (!isSupported(call.spec))
      return refusedActionResponse(`the Docker integration does not support ${call.spec.name}`);
    if (once.isInFlight(call.actionId)) return unknownActionResponse('the action is still in progress');
    const deadline = AbortSignal.timeout(call.timeoutMs);
    const timedOut = whenAborted(deadline, () => unknownActionResponse('the Docker Engine did not answer in time'));
    const reader = (signal: AbortSignal) => open(call, Number.POSITIVE_INFINITY, signal);
    const inspect = (opened: DockerActionCall) =>
      inspectEffect(opened as DockerActionCall<SupportedSpec>, intendedAtMs, options);
    const unknown = (error: unknown) => unknownActionResponse(dockerErrorMessage(error));
    if (!isOfWorkload(call)) return Promise.race([reader(deadline).then(inspect).catch(unknown), timedOut]);
    const recover = async () => {
      const ends = await recovery.settle(call, intendedAtMs);
      return readBackAfterRecovery(await reader(patiently().abortSignal), { ends, intendedAtMs, inspect });
    };
    return longCalls.answer(
      call.actionId,
      () => recover().catch(unknown),
      timedOut.then((silence) => (recovery.isWriting(call) ? goesOn : silence)),
    );
  };

  return {
    name: 'docker',
    actions,
    apply(call, done) {
      const run = () => execute(call);
      void (call.spec.name === 'command.run' ? commands.send(call, run) : once.run(call.actionId, run)).then(done);
    },
    previewWritten: writtenPreviewer(options, docker),
    preflight: preflightOf(execute),
    readBack: (call, intendedAtMs, done) => void readBackEffect(call, intendedAtMs).then(done),
    cleanUp(report) {
      if (options.lifecycles?.replacing.size) recovery.cleanUp(options.lifecycles.replacing, report);
      temporaries.cleanUp(report);
    },
  };
}

const writtenPreviewer = (options: DockerActuatorOptions, docker: LazyDockerClient) =>
  writtenPreviewOf(async (request) => {
    const { label, inspections, lifecycles = new ContainerLifecycles() } = options;
    const access = { docker: await docker(), signal: AbortSignal.timeout(previewTimeoutMs) };
    const members = await readMembers({ ...access, label, inspections, lifecycles, spec: request });
    const preview = { ...options, ...access, members };
    return request.kind === 'command' ? previewDockerCommand(preview, request) : previewDockerSetting(preview, request);
  });

function callOpener(options: DockerActuatorOptions, docker: LazyDockerClient) {
  return async (
    call: ActionCall,
    notAfterMs: number,
    signal: AbortSignal,
    preflight?: Preflight,
  ): Promise<DockerActionCall> => ({
    docker: await (preflight ? readOnlyDockerClient(options.address, preflight) : docker()),
    preflight,
    label: options.label,
    actionId: call.actionId,
    spec: call.spec,
    generation: call.generation,
    startedAtMs: call.startedAtMs,
    removed: options.removed ?? { of: () => [], missed: () => [] },
    lifecycles: options.lifecycles ?? new ContainerLifecycles(),
    inspections: options.inspections,
    latencyMs: call.latencyMs,
    isCanary: call.isCanary,
    isReturn: call.isReturn,
    whyNotWrite: call.whyNotWrite,
    copiesOf: (workloadId) => options.changes?.copiesOf(workloadId) ?? { paths: [], haveChanged: false },
    notAfterMs,
    signal,
    sent: { count: 0 },
  });
}

const goesOn: EngineActionResponse = {
  status: 'unknown',
  detail: 'the action is still in progress',
  isInProgress: true,
};

const isOfWorkload = ({ spec }: ActionCall): boolean => spec.target.kind !== 'instance';

function isSupported(spec: ActionSpec): spec is SupportedSpec {
  return dockerActions.some((name) => name === spec.name);
}

const changeKinds: Partial<Record<ActionName, DockerChangeKind>> = {
  'workload.scale': 'count',
  'workload.set-resources': 'limits',
};

function asOwnChange(
  spec: ActionSpec,
  changes: DockerChangeHistory | undefined,
  work: () => Promise<EngineActionResponse>,
) {
  const undone = spec.name === 'change.revert' ? changes?.find(spec.params.changeId) : undefined;
  const kind = undone?.kind ?? changeKinds[spec.name];
  const end = kind && changes?.noteOwn(kind, undone?.workloadId ?? spec.target.id, Date.now());
  return work().finally(() => end?.(Date.now()));
}

function perform(
  call: DockerActionCall<SupportedSpec>,
  lastAddressOf: (instanceId: string) => string | null,
  options: DockerActuatorOptions & { readonly temporaries: TemporaryContainers },
): Promise<EngineActionResponse> {
  const [{ spec }, { versions, changes }] = [call, options];
  switch (spec.name) {
    case 'instance.restart':
      return restartContainer({ ...call, spec });
    case 'instance.start':
      return startContainer({ ...call, spec });
    case 'instance.stop':
      return stopContainer({ ...call, spec });
    case 'instance.reconnect-network':
      return reconnectContainer({ ...call, spec }, lastAddressOf);
    case 'workload.scale':
      return scaleDockerWorkload({ ...call, spec });
    case 'workload.set-resources':
      return setContainerResources({ ...call, spec });
    case 'workload.rollback':
      return rollBackContainers({ ...call, spec }, versions);
    case 'change.revert':
      return undoDockerChange({ ...call, spec }, changes);
    case 'setting.change':
      return changeDockerSetting({ ...call, spec }, options);
  }
}

/** Checks whether an action took effect, by inspecting the current state of its containers. */
function inspectEffect(
  call: DockerActionCall<SupportedSpec>,
  intendedAtMs: number,
  options: DockerActuatorOptions,
): Promise<EngineActionResponse> {
  const { spec } = call;
  switch (spec.name) {
    case 'instance.restart':
      return readBackContainerRestart(call, intendedAtMs);
    case 'instance.start':
      return readBackContainerState(call, 'running');
    case 'instance.stop':
      return readBackContainerState(call, 'stopped');
    case 'instance.reconnect-network':
      return readBackContainerNetwork(call);
    case 'workload.scale':
      return readBackDockerScale({ ...call, spec });
    case 'workload.set-resources':
      return readBackContainerLimits({ ...call, spec });
    case 'workload.rollback':
      return readBackContainerRollback({ ...call, spec });
    case 'change.revert':
      return readBackDockerUndo({ ...call, spec }, options.changes);
    case 'setting.change':
      return readBackDockerSetting({ ...call, spec }, options);
  }
}

function whenAborted(signal: AbortSignal, answer: () => EngineActionResponse): Promise<EngineActionResponse> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(answer()), { once: true });
  });
}
