import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { PackageChange, PackageJob } from '../../model/patching/patch.ts';
import type { SimNode } from './instance.ts';
import { startSimInstance } from './instances.ts';
import { powerOffSimNode, powerOnSimNode } from './nodes.ts';
import type { SimOperationCallback } from './operation-result.ts';
import type { SimHost, SimPackages } from './packages.ts';
import type { SimClusterState } from './state.ts';
import { stopSimInstance } from './stopping.ts';

/** Simulates a host's package manager and init system. */

const jobMs = { fetch: [3_000, 15_000], install: [10_000, 40_000] } as const;

export interface SimPackageJobRequest {
  readonly operation: PackageJob['operation'];
  readonly changes: readonly PackageChange[];
}

/**
 * Simulates a package job. A fetch downloads both the old and the new version; an install switches to the new one.
 * Services are not restarted.
 */
export function runPackageJob(
  state: SimClusterState,
  node: SimNode,
  call: SimPackageJobRequest,
  done: SimOperationCallback,
): void {
  const { packages, kernel } = state;
  const host = packages?.hosts.get(node.id);
  const refusal = packages && host ? refusalOf(packages, host, call, kernel.nowMs()) : `${node.id} has no packages`;
  if (host === undefined || refusal !== null)
    return void kernel.after(100, () => done(refusedActionResponse(refusal!)));
  const { operation, changes } = call;
  const job = { actionId: '', operation, failure: null, detail: '' };
  const { boots } = host;
  host.job = { ...job, state: 'running' };
  const [leastMs, mostMs] = jobMs[operation];
  kernel.after(Math.round(state.streams.of(`packages/${node.id}`).between(leastMs, mostMs)), () => {
    if (!node.powered || host.boots !== boots) {
      host.job = { ...job, ...host.job, state: 'failed', failure: 'other', detail: 'the host went down' };
      return done(refusedActionResponse('the host went down'));
    }
    for (const { package: name, from, to } of changes) {
      if (operation === 'install') host.installed = new Map(host.installed).set(name, Number(to));
      else host.fetched.set(name, new Set([...(host.fetched.get(name) ?? []), Number(from), Number(to)]));
    }
    host.job = { ...job, ...host.job, state: 'succeeded' };
    done(okActionResponse(operation === 'install' ? 'installed' : 'fetched'));
  });
}

function refusalOf(
  { releases }: SimPackages,
  host: SimHost,
  { changes }: SimPackageJobRequest,
  nowMs: number,
): string | null {
  if (host.job?.state === 'running') return 'the package manager is locked';
  for (const { package: name, from, to } of changes) {
    const installed = String(host.installed.get(name));
    if (installed !== from && installed !== to) return `${name} is at neither ${from} nor ${to}`;
    const isPublished = releases.some(
      (one) => one.package === name && String(one.version) === to && one.publishedAtMs <= nowMs,
    );
    if (!(to === '1' || isPublished || host.fetched.get(name)?.has(Number(to))))
      return `${name} ${to} is not available`;
  }
  return null;
}

/** Stops every unit gracefully, reboots, and starts them all again. */
export function rebootHost(state: SimClusterState, node: SimNode, graceMs: number, done: SimOperationCallback): void {
  const boot = () => {
    powerOffSimNode(state, node, 'reboot');
    state.kernel.after(Math.round(state.streams.of(`reboot/${node.id}`).between(40_000, 90_000)), () => {
      powerOnSimNode(state, node);
      for (const instance of node.instances) startSimInstance(state, instance);
      done(okActionResponse('rebooted'));
    });
  };
  let running = node.instances.size;
  if (running === 0) boot();
  for (const instance of node.instances)
    stopSimInstance(state, instance, graceMs, () => {
      running -= 1;
      if (running === 0) boot();
    });
}
