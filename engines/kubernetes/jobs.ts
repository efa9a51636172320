import type { ActionAnswer } from '../../agent/ports.ts';
import { type Call, change, dryRun, namesOf, ok, read, refused, tell } from './call.ts';
import { pathOf } from './collections.ts';
import { toPatch } from './fields.ts';
import { awaitsStart, isTrue, type Job, markOf } from './objects.ts';

/** A job object runs once; it is deleted and made anew under its name. Unless it says so, nobody knows whether it pays twice. */
export async function restartJob(call: Call): Promise<ActionAnswer> {
  const [namespace, name] = namesOf(call);
  const { path, object: job } = await read<Job>(call, pathOf('jobs', namespace, name));
  const { labels = {}, uid, resourceVersion } = job.metadata;
  if (awaitsStart(job)) {
    const start = toPatch(job, [
      { at: ['spec', 'suspend'], to: false },
      { at: ['metadata', 'annotations', 'homeostat.dev/started-by'], to: call.actionId },
    ]);
    await change(call, { method: 'PATCH', path, body: [{ op: 'test', path: '/metadata/uid', value: uid }, ...start] });
    await tell(call, job, 'Resume the suspended Job');
    return ok(`Job ${name} was resumed`);
  }
  const annotations = { ...job.metadata.annotations, 'homeostat.dev/repeated-by': call.actionId };
  if (markOf(job, 'idempotent') !== 'true')
    return refused(`Job ${name} is not marked safe to run twice: it lacks homeostat.dev/idempotent: "true"`);
  if (markOf(job, 'repeated-by') !== undefined) return refused(`Job ${name} has already been recreated once`);
  if (!isTrue(job.status.conditions, 'Failed')) return refused(`Job ${name} has not failed`);
  const {
    selector: _,
    template,
    ...spec
  } = job.spec as Job['spec'] & { selector?: object; template: { metadata?: { labels?: object } } };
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
  const all = pathOf('jobs', namespace);
  // Both bear one name, so that the old one goes first: it stays unless the server would take the new one.
  const twin = { ...body, metadata: { ...body.metadata, name: undefined, generateName: `${name.slice(0, 50)}-` } };
  await dryRun(call, { method: 'POST', path: all, body: twin });
  const options = {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    propagationPolicy: 'Background',
    preconditions: { uid, resourceVersion },
  };
  await change(call, { method: 'DELETE', path, body: options });
  const made = await change(call, { method: 'POST', path: all, body });
  await tell(call, made as typeof job, 'Recreate the failed Job');
  return ok(`Job ${name} was recreated`);
}

/** The job controller gives each job labels of its own. */
const withoutControllers = (labels: object): object =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !/(^|\/)(controller-uid|job-name)$/.test(key)));

export async function readBackJob(call: Call): Promise<ActionAnswer> {
  const { object: job } = await read<Job>(call, pathOf('jobs', ...namesOf(call)));
  if (markOf(job, 'started-by') === call.actionId) return ok('the Job was resumed');
  return markOf(job, 'repeated-by') === call.actionId
    ? ok('the Job was recreated')
    : refused('the Job was not recreated');
}
