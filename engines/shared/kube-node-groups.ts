import { z } from 'zod';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Clock } from '../../agent/ports.ts';
import type { ActionName } from '../../model/actions.ts';
import type { LaunchFailure, NodeGroup } from '../../model/capacity/node-group.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { upperMedianOrNull } from '../../model/statistics.ts';
import { RequestRejected } from '../../net/rest-client.ts';
import { parseQuantity } from './kube-quantity.ts';
import type { ActionHandler, ActionRequest, PolledEngine, PollResult } from './polled-engine.ts';

/* Schema of a Kubernetes object's `status.conditions`. */

export const kubeConditionsShape = z
  .array(
    z.object({
      type: z.string(),
      status: z.string(),
      reason: z.string().default(''),
      message: z.string().default(''),
      lastTransitionTime: z.string().nullish(),
    }),
  )
  .default([]);

export const findKubeCondition = (all: z.output<typeof kubeConditionsShape>, type: string) =>
  all.find((one) => one.type === type);

export const kubeQuantitiesShape = z.record(z.string(), z.union([z.string(), z.number()])).default({});

export const parseKubeTimeMs = (text: string | null | undefined): number | null => Date.parse(text ?? '') || null;

export function classifyLaunchFailure(text: string): LaunchFailure {
  const detail = text.replace(/\s+/g, ' ').trim().slice(0, 300);
  if (/quota|(vcpu|instance|count)\s?limit\s?exceeded|MaxSpotInstanceCount/i.test(text))
    return { cause: 'quota-exceeded', detail };
  const isSoldOut =
    /insufficient\s?\w*\s?capacity|UnfulfillableCapacity|no valid host|POOL_EXHAUSTED|AllocationFailed|SkuNotAvailable/i;
  return { cause: isSoldOut.test(text) ? 'no-capacity' : 'creation-failed', detail };
}

/**
 * Node start times longer than this are discarded. The ready condition has probably flapped since, so its timestamp
 * does not mark the start.
 */
const startMsMax = 3_600_000;

export function medianStartMs(
  starts: readonly (readonly [created: string | undefined, ready: string | null | undefined])[],
) {
  const all = starts.map(([created, ready]) => Date.parse(ready ?? '') - Date.parse(created ?? ''));
  return upperMedianOrNull(all.filter((ms) => ms >= 0 && ms <= startMsMax));
}

/** The size of the median node by cores. Of two in the middle it is the smaller, which rounds a reservation up less. */
export function medianNodeSize(
  all: readonly Readonly<Record<string, string | number | undefined>>[],
): NodeGroup['nodeSize'] {
  const sizes = all
    .map(({ cpu, memory }) => ({ cpuCores: parseQuantity(cpu) ?? 0, memoryBytes: parseQuantity(memory) ?? 0 }))
    .filter(({ cpuCores, memoryBytes }) => cpuCores > 0 && memoryBytes > 0)
    .sort((a, b) => a.cpuCores - b.cpuCores || a.memoryBytes - b.memoryBytes);
  return sizes[(sizes.length - 1) >> 1] ?? null;
}

const triesMax = 5;

/**
 * Retries a write on a resourceVersion conflict, which is common because controllers update statuses constantly. Each
 * attempt re-reads and re-checks everything.
 */
export function withKubeConflictRetries<Name extends ActionName>(handler: ActionHandler<Name>): ActionHandler<Name> {
  const attempt = async (order: ActionRequest<Name>, send: () => Promise<unknown>, tries: number): Promise<unknown> =>
    send().catch(async (error: Error) => {
      if (!(error instanceof RequestRejected) || !/has been modified/.test(error.message) || tries === triesMax)
        throw error;
      const again = await handler.prepare(order).catch(({ message }) => Promise.reject(new RequestRejected(message)));
      return attempt(order, again, tries + 1);
    });
  return {
    isDone: handler.isDone,
    async prepare(order) {
      const send = await handler.prepare(order);
      return () => attempt(order, send, 1);
    },
  };
}

/**
 * Minimum interval between node group polls. Polling faster gains little, because machines take minutes to start, and
 * each poll makes several list calls.
 */
const pollEveryMs = 12_000;

interface Provider {
  groups(signal: AbortSignal): Promise<readonly NodeGroup[]>;
  /** Runs the provider's `doctor` checks. */
  findings(signal: AbortSignal): Promise<readonly IntegrationCheckFinding[]>;
  readonly actions: PolledEngine['actions'];
}

/**
 * Builds an engine that polls node groups through the Kubernetes API, and reuses each result for 12 s.
 * @param context if it has a `signal`, the caller is the `doctor` command, and the provider's checks run too
 */
export function createKubeNodeGroupEngine(provider: Provider, context: { readonly clock: Clock }): PolledEngine {
  let last: { readonly result: PollResult; readonly atMs: number } | null = null;
  return {
    actions: provider.actions,
    describe: async () => [],
    async poll(signal, isForEffect) {
      const atMs = context.clock.nowMs();
      if (!isForEffect && last !== null && Math.abs(atMs - last.atMs) < pollEveryMs) return last.result;
      last = null;
      const nodeGroups = await provider.groups(signal);
      const nodes = nodeGroups.reduce((sum, { members }) => sum + members.length, 0);
      const result = {
        part: { nodeGroups },
        summary: t`node groups: ${nodeGroups.length}, nodes: ${nodes}`,
        findings: 'signal' in context ? await provider.findings(signal) : [],
      };
      // Do not cache a poll made for an action, because the action is about to change the node groups.
      if (!isForEffect) last = { result, atMs };
      return result;
    },
  };
}

/** @param missing entries such as `patch machines` */
export function nodeGroupPermissionsFinding(missing: readonly string[]): IntegrationCheckFinding {
  const what = phrase('permissions to change node groups');
  if (missing.length === 0) return { result: 'ok', what, says: t`all granted`, fix: null };
  const fix = t`grant them unless the agent only recommends; docs/reference/kubernetes-rights.md lists them`;
  return { result: 'WARN', what, says: t`missing: ${missing.join(', ')}`, fix };
}
