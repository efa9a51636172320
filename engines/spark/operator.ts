import { z } from 'zod';
import type { Job } from '../../model/cluster/job.ts';
import { t } from '../../model/messages/language.ts';
import { RequestRejected } from '../../net/rest-client.ts';
import { parseQuantity } from '../shared/kube-quantity.ts';
import { type KubeResourceClient, kubeObjectMetaShape, kubeResourcePath } from '../shared/kube-resources.ts';
import type { ActionHandler } from '../shared/polled-engine.ts';
import { hasJobEnded, parseSparkMemoryMiB, relevantSparkConf, type SparkConf } from './run.ts';

/*
 * The schemas in this file follow API v1beta2 of the Kubeflow Spark operator
 * (https://github.com/kubeflow/spark-operator).
 */

const text = z.string().default('');
const role = z.looseObject({
  memory: z.string().optional(),
  memoryOverhead: z.string().optional(),
  memoryLimit: z.string().optional(),
});

export const sparkApplicationType = { apiVersion: 'sparkoperator.k8s.io/v1beta2', plural: 'sparkapplications' };

export const sparkApplicationShape = z.object({
  metadata: kubeObjectMetaShape,
  spec: z.looseObject({
    driver: role.optional(),
    executor: role.optional(),
    sparkConf: z.record(z.string(), z.string()).optional(),
    restartPolicy: z.looseObject({ type: z.string().optional() }).optional(),
    memoryOverheadFactor: z.string().optional(),
    suspend: z.boolean().optional(),
  }),
  status: z
    .object({
      sparkApplicationId: text,
      applicationState: z.object({ state: text, errorMessage: text }).prefault({}),
      driverInfo: z.object({ podName: text }).prefault({}),
      submissionAttempts: z.number().default(0),
      lastSubmissionAttemptTime: z.string().nullish(),
      terminationTime: z.string().nullish(),
    })
    .prefault({}),
});
export type SparkApplication = z.output<typeof sparkApplicationShape>;

const key = (name: string): string => `homeostat.dev/${name}`;
const markOf = ({ metadata }: SparkApplication, name: string): string | undefined =>
  metadata.annotations[key(name)] ?? metadata.labels[key(name)];

const originalOf = (one: SparkApplication): string => markOf(one, 'retry-of') ?? one.metadata.name;
const attemptOf = (one: SparkApplication): number => Number(/^\d{1,4}$/.exec(markOf(one, 'attempt') ?? '')?.[0] ?? 1);
const submittedAtMs = ({ metadata, status }: SparkApplication): number =>
  Date.parse(status.lastSubmissionAttemptTime ?? metadata.creationTimestamp ?? '') || 0;

/** Groups each original SparkApplication with its resubmitted copies, latest first, by job id. */
export function groupSparkAttemptsByJob(all: readonly SparkApplication[]): Map<string, SparkApplication[]> {
  const ordered = all.toSorted((a, b) => submittedAtMs(b) - submittedAtMs(a) || attemptOf(b) - attemptOf(a));
  return Map.groupBy(ordered, (one) => `${one.metadata.namespace}/${originalOf(one)}`);
}

/** Other states, such as `FAILING` and `PENDING_RERUN`, are transient and count as pending. */
const states: Readonly<Record<string, Job['state']>> = {
  RUNNING: 'running',
  SUCCEEDING: 'running',
  COMPLETED: 'succeeded',
  FAILED: 'failed',
  SUSPENDING: 'stopped',
  SUSPENDED: 'stopped',
  UNKNOWN: 'unknown',
};
/**
 * A job counts as failed after this many failed submissions. With `restartPolicy: Always`, the Spark operator would
 * otherwise retry forever and never report `FAILED`.
 */
const failedSubmissionsMax = 3;

function stateOf({ metadata, status: { applicationState, submissionAttempts } }: SparkApplication): Job['state'] {
  if (metadata.deletionTimestamp !== undefined) return 'stopped';
  if (applicationState.state === 'SUBMISSION_FAILED' && submissionAttempts >= failedSubmissionsMax) return 'failed';
  return Object.hasOwn(states, applicationState.state) ? states[applicationState.state]! : 'pending';
}

/** Why the agent may not resubmit an application even after it has failed, or null. */
function refusalOf(one: SparkApplication): string | null {
  const { metadata, spec } = one;
  const { name } = metadata;
  const [owner] = metadata.ownerReferences;
  const policy = spec.restartPolicy?.type || 'Never';
  if (markOf(one, 'idempotent') !== 'true') return t`${name} lacks homeostat.dev/idempotent: "true"`;
  if (policy !== 'Never') return t`${name} has restartPolicy ${policy}, so retries are up to the operator`;
  if (owner !== undefined) return t`${name} belongs to ${owner.kind} ${owner.name}, which decides when it runs`;
  if (spec.suspend) return t`${name} is suspended`;
  return markOf(one, 'retried-as') === undefined ? null : t`${name} has already been resubmitted`;
}

export function sparkApplicationToJob(id: string, one: SparkApplication): Job {
  return { id, workloadId: '', state: stateOf(one), attempts: attemptOf(one), repeatable: refusalOf(one) === null };
}

export function sparkConfOfSpec({ spec }: SparkApplication): SparkConf {
  const own = (['driver', 'executor'] as const).flatMap((who) =>
    (['memory', 'memoryOverhead'] as const).flatMap((what) => {
      const value = spec[who]?.[what];
      return value === undefined ? [] : [[`spark.${who}.${what}`, value] as const];
    }),
  );
  return relevantSparkConf([...Object.entries(spec.sparkConf ?? {}), ...own]);
}

/**
 * Labels and annotations by which tools such as Argo CD and Helm track their objects. A resubmitted SparkApplication
 * must not have them, or the tool would prune it.
 */
const tracking =
  /argoproj\.io|fluxcd\.io|helm\.sh|kubectl\.kubernetes\.io|^app\.kubernetes\.io\/(instance|managed-by)$/;
const untracked = (marks: object) => Object.fromEntries(Object.entries(marks).filter(([name]) => !tracking.test(name)));

/** The memory that Spark requests for an executor's pod, with its defaults. */
function executorRequestMiB({ spec }: SparkApplication, heapMiB: number): number {
  const setting = (name: string) => spec.sparkConf?.[`spark.${name}`];
  const size = (name: string) => parseSparkMemoryMiB(setting(name));
  const factor =
    setting('executor.memoryOverheadFactor') ||
    spec.memoryOverheadFactor ||
    setting('kubernetes.memoryOverheadFactor') ||
    (spec.type === 'Python' || spec.type === 'R' ? 0.4 : 0.1);
  const overhead =
    parseSparkMemoryMiB(spec.executor?.memoryOverhead) ??
    size('executor.memoryOverhead') ??
    Math.max(Math.floor(Number(factor) * heapMiB) || 0, size('executor.minMemoryOverhead') ?? 384);
  // This setting alone is in bytes where it has no unit.
  const offHeap = setting('memory.offHeap.size')?.replace(/^(\d+)b?$/i, (_, bytes) => `${Math.ceil(bytes / 1024)}k`);
  return (
    heapMiB +
    overhead +
    ((setting('memory.offHeap.enabled') === 'true' && parseSparkMemoryMiB(offHeap)) || 0) +
    ((spec.type === 'Python' && size('executor.pyspark.memory')) || 0)
  );
}

/** A pod whose limit is below its request is invalid, so a `memoryLimit` grows with the heap, and covers the request. */
function executorMemoryOf(failed: SparkApplication, heapMiB: number): { memory: string; memoryLimit?: string } {
  const [memory, limit] = [`${heapMiB}m`, failed.spec.executor?.memoryLimit];
  if (limit === undefined) return { memory };
  const beforeMiB = parseSparkMemoryMiB(sparkConfOfSpec(failed)['spark.executor.memory'] ?? '1g');
  // The Spark operator takes Java's units as binary ones, and anything else as a Kubernetes quantity.
  const limitBytes = parseQuantity(limit.trim().replace(/([kmgt])b?$/i, (_, unit) => `${unit.toUpperCase()}i`));
  if (!beforeMiB || !limitBytes) throw new Error(t`its executor.memory or executor.memoryLimit is not a size`);
  const scaledMiB = Math.ceil((limitBytes / 2 ** 20) * Math.max(1, heapMiB / beforeMiB));
  return { memory, memoryLimit: `${Math.max(scaledMiB, executorRequestMiB(failed, heapMiB))}m` };
}

/**
 * Builds the SparkApplication that retries a failed one. Its name is derived from the failed resource, so the API
 * server rejects a duplicate retry.
 */
function copyOf(failed: SparkApplication, actionId: string, memoryBytes: number | null) {
  const { metadata, spec } = failed;
  const { podName: _, ...driver } = spec.driver ?? {};
  const { 'spark.kubernetes.driver.pod.name': __, ...sparkConf } = spec.sparkConf ?? {};
  const memory = memoryBytes === null ? {} : executorMemoryOf(failed, Math.ceil(memoryBytes / 2 ** 20));
  return {
    apiVersion: sparkApplicationType.apiVersion,
    kind: 'SparkApplication',
    metadata: {
      name: `${originalOf(failed).slice(0, 40).replace(/\W+$/, '')}-retry-${metadata.uid.slice(0, 8)}`,
      namespace: metadata.namespace,
      labels: untracked(metadata.labels),
      annotations: {
        ...untracked(metadata.annotations),
        [key('retry-of')]: originalOf(failed),
        [key('attempt')]: `${attemptOf(failed) + 1}`,
        [key('repeated-by')]: actionId,
      },
    },
    spec: { ...spec, driver, sparkConf, executor: { ...spec.executor, ...memory } },
  };
}

/**
 * Resubmits a failed SparkApplication by creating a copy, which keeps the original as evidence. Editing the original
 * would be unreliable: some Spark operator versions do not rerun a `FAILED` resource.
 */
export function sparkResubmitHandler(kube: KubeResourceClient): ActionHandler<'job.restart' | 'job.enlarge'> {
  const read = async (id: string, signal: AbortSignal) =>
    groupSparkAttemptsByJob((await kube.list(sparkApplicationType, sparkApplicationShape, { signal })) ?? []).get(id) ??
    [];
  return {
    async prepare({ spec, actionId, generation, signal }) {
      const { id } = spec.target;
      const all = await read(id, signal);
      const [failed] = all;
      if (failed === undefined) throw new Error(t`${id} is not a SparkApplication, so the agent cannot resubmit it`);
      const refusal = refusalOf(failed);
      if (refusal !== null) throw new Error(refusal);
      if (
        failed.status.applicationState.state !== 'FAILED' ||
        stateOf(failed) !== 'failed' ||
        !all.every((one) => hasJobEnded(sparkApplicationToJob(id, one)))
      )
        throw new Error(t`${id} has not failed, or another attempt of it is active`);
      if (generation !== null && generation !== `${attemptOf(failed)}`)
        throw new Error(t`${id} has run again since the plan was made`);
      const copy = copyOf(failed, actionId, spec.name === 'job.enlarge' ? spec.params.memoryBytes : null);
      return () => create(kube, failed, copy, signal);
    },
    isDone: async ({ spec, actionId, signal }) =>
      (await read(spec.target.id, signal)).some((one) => markOf(one, 'repeated-by') === actionId),
  };
}

/**
 * Annotates the failed resource before creating the copy, so that after a lost response the job is submitted at most
 * once.
 */
async function create(
  kube: KubeResourceClient,
  failed: SparkApplication,
  copy: ReturnType<typeof copyOf>,
  signal: AbortSignal,
) {
  const { metadata } = failed;
  const annotate = (value: object) => [{ op: 'add', path: '/metadata/annotations', value }];
  const marks = { ...metadata.annotations, [key('retried-as')]: copy.metadata.name };
  const marked = sparkApplicationShape.parse(await kube.patch(sparkApplicationType, metadata, annotate(marks), signal));
  try {
    await kube.send({
      method: 'POST',
      path: kubeResourcePath(sparkApplicationType, metadata.namespace),
      body: copy,
      signal,
    });
  } catch (error) {
    if (error instanceof RequestRejected && !/already exists/.test(error.message))
      await kube.patch(sparkApplicationType, marked.metadata, annotate(metadata.annotations), signal);
    throw error;
  }
}
