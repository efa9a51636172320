import { z } from 'zod';
import type { Job } from '../../model/cluster/job.ts';
import { kubeObjectMetaShape } from '../shared/kube-resources.ts';
import { type ExecutorExit, truncateStackTrace } from './run.ts';

const text = z.string().default('');
const terminated = z.object({ exitCode: z.number(), reason: text, finishedAt: z.string().nullish() });

export const podResourceType = { apiVersion: 'v1', plural: 'pods' };
export const sparkPodShape = z.object({
  metadata: kubeObjectMetaShape,
  spec: z.object({
    containers: z.array(
      z.object({ name: text, ports: z.array(z.object({ name: text, containerPort: z.number() })).default([]) }),
    ),
  }),
  status: z.object({
    phase: text,
    reason: text,
    message: text,
    podIP: text,
    conditions: z.array(z.object({ lastTransitionTime: z.string().nullish() })).default([]),
    containerStatuses: z
      .array(z.object({ name: text, state: z.object({ terminated: terminated.optional() }).default({}) }))
      .default([]),
  }),
});
export type SparkPod = z.output<typeof sparkPodShape>;

export const sparkAppIdOf = ({ metadata }: SparkPod): string => metadata.labels['spark-app-selector'] ?? '';

/**
 * Finds the Spark container among a pod's sidecars. It is recognized by name or, if a pod template renamed it, by its
 * `blockmanager` port.
 */
export function findSparkContainer({ spec: { containers } }: SparkPod) {
  const isSparks = ({ name, ports }: (typeof containers)[number]) =>
    name.startsWith('spark-kubernetes-') || ports.some((port) => port.name === 'blockmanager');
  return containers.find(isSparks) ?? containers[0];
}

export const sparkTerminationOf = (one: SparkPod) =>
  one.status.containerStatuses.find(({ name }) => name === findSparkContainer(one)?.name)?.state.terminated;

/**
 * The job state of a Spark pod. The Spark container's exit code takes precedence over the pod phase, because a sidecar
 * can keep the pod running.
 */
export function sparkPodStateOf(one: SparkPod): Job['state'] {
  const exitCode = sparkTerminationOf(one)?.exitCode;
  const { phase } = one.status;
  if (exitCode === 0 || phase === 'Succeeded') return 'succeeded';
  if (one.metadata.deletionTimestamp !== undefined) return 'stopped';
  if (exitCode !== undefined || phase === 'Failed') return 'failed';
  return phase === 'Running' ? 'running' : phase === 'Pending' ? 'pending' : 'unknown';
}

/** When a pod ended. Condition timestamps are used too, because an evicted pod may have no terminated container. */
export function podEndedAtMs(one: SparkPod): number {
  const changes = one.status.conditions.map(({ lastTransitionTime }) => lastTransitionTime);
  const times = [sparkTerminationOf(one)?.finishedAt, ...changes, one.metadata.creationTimestamp];
  return Math.max(0, ...times.map((time) => Date.parse(time ?? '') || 0));
}

export function describePodExit(one: SparkPod): string {
  const { name } = one.metadata;
  const ended = sparkTerminationOf(one);
  const exit = ended && `exit code ${ended.exitCode} (${ended.reason})`;
  return truncateStackTrace(`Pod ${name}: ${[exit, one.status.reason, one.status.message].filter(Boolean).join(', ')}`);
}

/**
 * An executor pod's exit, if the executor was lost. Pods that the driver deleted on purpose do not count, although they
 * may fail while terminating.
 */
export function executorExitOf(one: SparkPod): ExecutorExit[] {
  const { exitCode, reason } = sparkTerminationOf(one) ?? {};
  const id = one.metadata.labels['spark-exec-id'];
  const isLost = sparkPodStateOf(one) === 'failed' || reason === 'OOMKilled' || exitCode === 52;
  return id !== undefined && isLost ? [{ id, atMs: podEndedAtMs(one), reason: describePodExit(one) }] : [];
}
