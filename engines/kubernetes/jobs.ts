import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import {
  dryRunThenSendKubeMutation,
  fetchKubeObject,
  type KubeActionCall,
  recordKubeEvent,
  sendKubeDryRun,
  targetNamespaceAndName,
} from './action-call.ts';
import { kubeCollectionPath } from './collections.ts';
import { toJsonPatch } from './fields.ts';
import { homeostatAnnotationOf, isConditionTrue, isJobAwaitingStart, type KubeJob } from './objects.ts';

/**
 * Reruns a failed Job by deleting and recreating it under the same name, or resumes a suspended one. A rerun requires
 * the Job to be marked idempotent, because it could repeat side effects.
 */
export async function restartKubeJob(call: KubeActionCall): Promise<EngineActionResponse> {
  const [namespace, name] = targetNamespaceAndName(call);
  const { path, object: job } = await fetchKubeObject<KubeJob>(call, kubeCollectionPath('jobs', namespace, name));
  const { labels = {}, uid, resourceVersion } = job.metadata;
  if (isJobAwaitingStart(job)) {
    const start = toJsonPatch(job, [
      { at: ['spec', 'suspend'], to: false },
      { at: ['metadata', 'annotations', 'homeostat.dev/started-by'], to: call.actionId },
    ]);
    await dryRunThenSendKubeMutation(call, {
      method: 'PATCH',
      path,
      body: [{ op: 'test', path: '/metadata/uid', value: uid }, ...start],
    });
    await recordKubeEvent(call, job, 'Resume the suspended Job');
    return okActionResponse(`Job ${name} was resumed`);
  }
  const annotations = { ...job.metadata.annotations, 'homeostat.dev/repeated-by': call.actionId };
  if (homeostatAnnotationOf(job, 'idempotent') !== 'true')
    return refusedActionResponse(
      `Job ${name} is not marked safe to run twice: it lacks homeostat.dev/idempotent: "true"`,
    );
  if (homeostatAnnotationOf(job, 'repeated-by') !== undefined)
    return refusedActionResponse(`Job ${name} has already been recreated once`);
  if (!isConditionTrue(job.status.conditions, 'Failed')) return refusedActionResponse(`Job ${name} has not failed`);
  const {
    selector: _,
    template,
    ...spec
  } = job.spec as KubeJob['spec'] & { selector?: object; template: { metadata?: { labels?: object } } };
  const body = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name,
      namespace,
      annotations,
      labels: withoutControllers(labels),
      ownerReferences: job.metadata.ownerReferences,
    },
    spec: {
      ...spec,
      template: {
        ...template,
        metadata: { ...template.metadata, labels: withoutControllers(template.metadata?.labels ?? {}) },
      },
    },
  };
  const all = kubeCollectionPath('jobs', namespace);
  // Before deleting the old Job, check that the API server accepts the new one. The dry run needs a generated name,
  // because the real name is still taken.
  const twin = { ...body, metadata: { ...body.metadata, name: undefined, generateName: `${name.slice(0, 50)}-` } };
  await sendKubeDryRun(call, { method: 'POST', path: all, body: twin });
  const options = {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    propagationPolicy: 'Background',
    preconditions: { uid, resourceVersion },
  };
  await dryRunThenSendKubeMutation(call, { method: 'DELETE', path, body: options });
  const made = await dryRunThenSendKubeMutation(call, { method: 'POST', path: all, body });
  await recordKubeEvent(call, made as typeof job, 'Recreate the failed Job');
  return okActionResponse(`Job ${name} was recreated`);
}

/** Removes the labels that the Job controller generates for each Job. */
const withoutControllers = (labels: object): object =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !/(^|\/)(controller-uid|job-name)$/.test(key)));

export async function readBackJobRestart(call: KubeActionCall): Promise<EngineActionResponse> {
  const { object: job } = await fetchKubeObject<KubeJob>(
    call,
    kubeCollectionPath('jobs', ...targetNamespaceAndName(call)),
  );
  if (homeostatAnnotationOf(job, 'started-by') === call.actionId) return okActionResponse('the Job was resumed');
  return homeostatAnnotationOf(job, 'repeated-by') === call.actionId
    ? okActionResponse('the Job was recreated')
    : refusedActionResponse('the Job was not recreated');
}
