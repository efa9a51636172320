import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { ResourceScope } from '../../model/changes/revertible-change.ts';
import { allowedMs, requestsIn } from '../../model/deadline.ts';
import type { AcceptedPatchPreview, PatchPreview, PatchRequest } from '../../model/patches/resource-patch.ts';
import type { AgentPaths } from '../../model/refusals/host-control.ts';
import { actionDeduplicator } from '../shared/action-deduplicator.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { type Preflight, preflightOf } from '../shared/preflight.ts';
import { CommandCalls } from '../shared/written/command-calls.ts';
import { writtenPreviewOf } from '../shared/written/refused-step.ts';
import { type KubeActionCall, type KubeActionCallOf, kubeErrorToActionResponse } from './action-call.ts';
import { applyKubeObjectEdit, readBackKubeObjectEdit } from './apply-edit.ts';
import type { KubeClusterWatch } from './cluster-watch.ts';
import * as edits from './edits.ts';
import { assertNodeCanDrain, drainNode, readBackDrain, readBackPodReplacement, replacePod } from './evict.ts';
import { type KubeRevertOptions, readBackRevert, revertKubeChange } from './history/revert.ts';
import { capturePodEvidence, isolatePod, readBackIsolation, unisolatePod } from './isolation.ts';
import { readBackJobRestart, restartKubeJob } from './jobs.ts';
import type { Pod } from './objects.ts';
import { applyKubePatch, readBackKubePatch } from './patch/apply-patch.ts';
import { patchRefusalOfError, previewKubePatch } from './patch/preview.ts';
import { type KubernetesAction, kubernetesActions } from './permissions.ts';
import { readOnlyKubeApi } from './read-only-api.ts';
import { strategyRestorer } from './rollout/restore-strategies.ts';
import { runInPods } from './run-command.ts';
import { actionsThatAskReconcilers } from './sources/reconcilers.ts';
import { previewKubeCommand, runKubeCommand } from './written/command.ts';
import { PodCopies } from './written/command-copy.ts';
import { changeKubeSetting, previewKubeSetting, readBackKubeSetting } from './written/setting.ts';

export interface KubernetesActuatorOptions extends KubeRevertOptions, Pick<KubeActionCall, 'drifts'> {
  readonly open: () => Promise<KubernetesApi>;
  /** Looks up the current pod for an instance id, which stays the same when a pod is replaced. */
  readonly podInSlot: (slot: string) => Pod | null;
  readonly watch?: () => KubeClusterWatch | null;
  readonly agentPaths?: AgentPaths | undefined;
  /** The kubeconfig's context, for the commands that a person is to run. */
  readonly context?: string | undefined;
}

/** The actions whose effect can be read back. */
type SupportedSpec = Extract<ActionSpec, { name: Exclude<KubernetesAction, 'command.run'> }>;

/**
 * Creates the actuator, which runs actions on one Kubernetes cluster. An agent process that has lost leadership must
 * not overwrite newer changes, so each write is conditional on the object's version, and none is sent after the
 * action's timeout (docs/adr/0003).
 */
export function kubernetesActuator(options: KubernetesActuatorOptions): Actuator {
  const [once, commands, copies] = [actionDeduplicator(), new CommandCalls(), new PodCopies()];

  const begin = async (call: ActionCall, preflight?: Preflight): Promise<KubeActionCall> => ({
    ...call,
    api: preflight ? readOnlyKubeApi(await options.open(), preflight) : await options.open(),
    drifts: preflight ? undefined : options.drifts,
    reconcilers: actionsThatAskReconcilers.includes(call.spec.name) ? options.reverts.reconcilers : undefined,
    preflight,
    notAfterMs: Date.now() + call.timeoutMs,
    signal: AbortSignal.timeout(call.timeoutMs),
    sent: { count: 0, isOpen: false },
  });

  const apply = async (given: ActionCall, preflight?: Preflight): Promise<EngineActionResponse> => {
    if (!given.command && !isSupported(given.spec))
      return refusedActionResponse(`the Kubernetes integration does not support ${given.spec.name}`);
    try {
      const call = await begin(given, preflight);
      const { spec } = call;
      if (spec.name === 'command.run')
        return await runKubeCommand(
          { ...call, spec, ...stepContext(options) },
          watchOf(options),
          copies,
          await options.open(),
        ).catch((error) => kubeErrorToActionResponse(error, { ...call, sent: { count: 0, isOpen: false } }));
      if (given.command) return await runInPods(call, given.command, options.watch?.() ?? null);
      return await perform(call as KubeActionCall<SupportedSpec>, options).catch((error) =>
        kubeErrorToActionResponse(error, call),
      );
    } catch (error) {
      preflight?.noteFailure(null);
      return refusedActionResponse((error as Error).message);
    }
  };

  const readBack = async (given: ActionCall, intendedAtMs: number): Promise<EngineActionResponse> => {
    if (given.spec.name === 'command.run') return commands.readBack(given);
    if (!isSupported(given.spec))
      return refusedActionResponse(`the Kubernetes integration does not support ${given.spec.name}`);
    if (once.isInFlight(given.actionId)) return unknownActionResponse('the action is still in progress');
    try {
      return await inspectEffect((await begin(given)) as KubeActionCall<SupportedSpec>, intendedAtMs, options);
    } catch (error) {
      return unknownActionResponse((error as Error).message);
    }
  };

  return {
    name: 'kubernetes',
    actions: new Set(kubernetesActions),
    apply(call, done) {
      const run = () => apply(call);
      void (call.spec.name === 'command.run' ? commands.send(call, run) : once.run(call.actionId, run)).then(done);
    },
    preflight: preflightOf(apply),
    readBack: (call, intendedAtMs, done) => void readBack(call, intendedAtMs).then(done),
    cleanUp: cleaner(options, begin, copies),
    previewWritten: writtenPreviewer(options),
    previewPatch: (request, done) => void preview(request, options).catch(patchRefusalOfError).then(done),
  };
}

const previewTimeoutMs = 15_000;

/** For the work whose deadline the agent does not set. */
const withLatencyMs = (baseMs: number, { watch }: KubernetesActuatorOptions): number =>
  allowedMs(baseMs, watch?.()?.latencyMs ?? 0, requestsIn.preflight);

function cleaner(
  options: KubernetesActuatorOptions,
  begin: (call: ActionCall) => Promise<KubeActionCall>,
  copies: PodCopies,
): Actuator['cleanUp'] {
  const cluster = () => options.watch?.()?.objects();
  const slowly = (call: ActionCall) => begin({ ...call, timeoutMs: withLatencyMs(call.timeoutMs, options) });
  const restoreStrategies = strategyRestorer(cluster, slowly, options.pullRequests);
  return (report, isUnderWay) => {
    restoreStrategies(report, isUnderWay);
    copies.cleanUp(() => cluster()?.all('pods') ?? [], options.open, report);
  };
}

function watchOf({ watch }: KubernetesActuatorOptions): KubeClusterWatch {
  const found = watch?.();
  if (!found) throw new Error('the cluster has not been reached yet');
  return found;
}

const knownCluster = (options: KubernetesActuatorOptions) => ({
  graph: watchOf(options).graph(),
  history: options.reverts.history,
});

const stepContext = (options: KubernetesActuatorOptions) => ({
  graph: watchOf(options).graph(),
  agentPaths: options.agentPaths,
});

const writtenPreviewer = (options: KubernetesActuatorOptions) =>
  writtenPreviewOf(async (request) => {
    const signal = AbortSignal.timeout(withLatencyMs(previewTimeoutMs, options));
    const access = { api: await options.open(), signal, ...stepContext(options) };
    return request.kind === 'command'
      ? previewKubeCommand(access, watchOf(options), request, options.context)
      : previewKubeSetting(access, request);
  });

async function preview(request: PatchRequest, options: KubernetesActuatorOptions): Promise<PatchPreview> {
  const access = { api: await options.open(), signal: AbortSignal.timeout(withLatencyMs(previewTimeoutMs, options)) };
  const found = await previewKubePatch({ ...access, ...knownCluster(options) }, request, options.pullRequests);
  if (found.ok && found.target.kind === 'resource') options.watch?.()?.addPatchTarget(scopeOf(found));
  return found;
}

function scopeOf({ target, patch }: Pick<AcceptedPatchPreview, 'target' | 'patch'>): ResourceScope {
  return {
    entity: target,
    domainId: patch.object.namespace!,
    workloadIds: patch.workloadIds,
    affectedIds: patch.rolledIds,
  };
}

/** The values are noted first, so that an agent that restarts during the write can still verify them. */
function patchObject(call: KubeActionCallOf<'resource.patch'>, options: KubernetesActuatorOptions) {
  const [{ target }, { patch }, known] = [call.spec, call.spec.params, knownCluster(options)];
  if (!call.preflight)
    options.watch?.()?.addPatchTarget(scopeOf({ target, patch }), { object: patch.object, diff: patch.diff });
  return applyKubePatch({ ...call, ...known }, options.pullRequests);
}

const isSupported = (spec: ActionSpec): spec is SupportedSpec => kubernetesActions.some((name) => name === spec.name);

async function perform(
  call: KubeActionCall<SupportedSpec>,
  options: KubernetesActuatorOptions,
): Promise<EngineActionResponse> {
  const [{ spec }, { podInSlot, pullRequests }] = [call, options];
  if (spec.name === 'change.revert') return revertKubeChange({ ...call, spec }, options);
  if (spec.name === 'resource.patch') return patchObject({ ...call, spec }, options);
  if (spec.name === 'setting.change')
    return changeKubeSetting({ ...call, spec, ...stepContext(options) }, pullRequests, watchOf(options).members());
  if (spec.name === 'instance.restart') return replacePod({ ...call, spec }, podInSlot(spec.target.id));
  if (spec.name === 'job.restart') return restartKubeJob(call);
  if (spec.name === 'evidence.save-pod') return capturePodEvidence(call, podInSlot(spec.target.id));
  if (spec.name === 'instance.isolate') return isolatePod(call, podInSlot(spec.target.id));
  if (spec.name === 'instance.unisolate') return unisolatePod(call, podInSlot(spec.target.id));
  if (spec.name === 'node.drain') await assertNodeCanDrain(call);
  const answer = await applyKubeObjectEdit(call, await editOf({ ...call, spec }), pullRequests);
  return spec.name === 'node.drain' ? drainNode({ ...call, spec }) : answer;
}

async function inspectEffect(
  call: KubeActionCall<SupportedSpec>,
  intendedAtMs: number,
  options: KubernetesActuatorOptions,
): Promise<EngineActionResponse> {
  const [{ spec }, { podInSlot, pullRequests }] = [call, options];
  if (spec.name === 'change.revert') return readBackRevert({ ...call, spec }, options);
  if (spec.name === 'resource.patch')
    return readBackKubePatch({ ...call, spec, ...knownCluster(options) }, pullRequests);
  if (spec.name === 'setting.change')
    return readBackKubeSetting({ ...call, spec, ...stepContext(options) }, pullRequests);
  if (spec.name === 'instance.restart') return readBackPodReplacement(call, intendedAtMs);
  if (spec.name === 'job.restart') return readBackJobRestart(call);
  if (spec.name === 'evidence.save-pod') return capturePodEvidence(call, podInSlot(spec.target.id));
  if (spec.name === 'instance.isolate' || spec.name === 'instance.unisolate')
    return readBackIsolation(call, podInSlot(spec.target.id));
  if (spec.name === 'node.drain') return readBackDrain(call, intendedAtMs);
  // Pass no `generation`, which turns off the check that the object is unchanged since planning. A successful edit has
  // itself changed the object.
  return readBackKubeObjectEdit(call, await editOf({ ...call, spec, generation: null }), pullRequests);
}

function editOf(
  call: KubeActionCall<
    Exclude<
      SupportedSpec,
      { name: `${'instance' | 'evidence' | 'resource' | 'setting'}.${string}` | 'job.restart' | 'change.revert' }
    >
  >,
): Promise<edits.KubeObjectEdit> {
  const { spec } = call;
  switch (spec.name) {
    case 'workload.scale':
      return edits.buildScaleEdit({ ...call, spec });
    case 'workload.set-autoscaler':
      return edits.buildAutoscalerEdit({ ...call, spec });
    case 'workload.keep-warm':
      return edits.buildWarmUpEdit({ ...call, spec });
    case 'workload.set-resources':
      return edits.buildResourceLimitsEdit({ ...call, spec });
    case 'workload.rollback':
      return edits.buildRollbackEdit({ ...call, spec });
    case 'workload.restart':
      return edits.buildRollingRestartEdit(call);
    case 'workload.pause-rollout':
    case 'workload.resume-rollout':
      return edits.buildPauseRolloutEdit(call, spec.name === 'workload.pause-rollout');
    case 'node.cordon':
    case 'node.drain':
    case 'node.uncordon':
      return edits.buildCordonEdit(call, spec.name !== 'node.uncordon');
    case 'storage.enlarge':
      return edits.buildExpandVolumeEdit({ ...call, spec });
  }
}
