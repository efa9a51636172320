import type { ActionCall, Actuator, EngineActionResponse } from '../../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { ResourceScope } from '../../model/changes/revertible-change.ts';
import { allowedMs, requestsIn } from '../../model/deadline.ts';
import type { AcceptedPatchPreview, PatchPreview, PatchRequest } from '../../model/patches/resource-patch.ts';
import { actionDeduplicator } from '../shared/action-deduplicator.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { type Preflight, preflightOf } from '../shared/preflight.ts';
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

export interface KubernetesActuatorOptions extends KubeRevertOptions, Pick<KubeActionCall, 'drifts'> {
  readonly open: () => Promise<KubernetesApi>;
  /** Looks up the current pod for an instance id, which stays the same when a pod is replaced. */
  readonly podInSlot: (slot: string) => Pod | null;
  readonly watch?: () => KubeClusterWatch | null;
}

type SupportedSpec = Extract<ActionSpec, { name: KubernetesAction }>;

/**
 * Creates the actuator, which runs actions on one Kubernetes cluster. An agent process that has lost leadership must
 * not overwrite newer changes, so each write is conditional on the object's version, and none is sent after the
 * action's timeout (docs/adr/0003).
 */
export function kubernetesActuator(options: KubernetesActuatorOptions): Actuator {
  const once = actionDeduplicator();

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
    apply: (call, done) => void once.run(call.actionId, () => apply(call)).then(done),
    preflight: preflightOf(apply),
    readBack: (call, intendedAtMs, done) => void readBack(call, intendedAtMs).then(done),
    cleanUp: strategyRestorer(
      () => options.watch?.()?.objects(),
      (call) => begin({ ...call, timeoutMs: withLatencyMs(call.timeoutMs, options) }),
      options.pullRequests,
    ),
    previewPatch: (request, done) => void preview(request, options).catch(patchRefusalOfError).then(done),
  };
}

const previewTimeoutMs = 15_000;

/** For the work whose deadline the agent does not set. */
const withLatencyMs = (baseMs: number, { watch }: KubernetesActuatorOptions): number =>
  allowedMs(baseMs, watch?.()?.latencyMs ?? 0, requestsIn.preflight);

function knownCluster({ watch, reverts }: KubernetesActuatorOptions) {
  const graph = watch?.()?.graph();
  if (graph === undefined) throw new Error('the cluster has not been reached yet');
  return { graph, history: reverts.history };
}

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
      { name: `${'instance' | 'evidence' | 'resource'}.${string}` | 'job.restart' | 'change.revert' }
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
