import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { secondMs } from '../../../model/time.ts';
import { calleesOf, callersOf } from '../../analyze/services/service-graph.ts';
import type { LoggedTemplate } from '../../monitor/logs/log-history.ts';
import { ago, listed } from './figures.ts';
import type { BriefScope } from './scope.ts';

const linksMax = 3;
/** A sample of CPU use is a mean over up to this time, so an earlier one may still hold use from before the fault. */
const cpuSampleMs = 20 * secondMs;

/** How a call fails says where to look. The first kind that matches a line counts. */
const failures = [
  { pattern: /refused/i, text: 'connections are refused' },
  {
    pattern: /(dial|connect(ing)? to|connect\(\)|while connecting).*(timed? ?out|unreachable|no route)/i,
    text: 'new connections get no answer',
  },
  { pattern: /(cannot|can't|could not|unable to|failed to) connect/i, text: 'it cannot connect' },
  { pattern: /timed? ?out|deadline exceeded/i, text: 'calls time out' },
] as const;

/**
 * The pairs of workloads between which calls have begun to fail, with the state of the called one. A fault of that
 * workload shows in its own state and at all of its callers, and a fault on the way to it does not.
 */
export function linkFacts(scope: BriefScope): string[] {
  const { workloadIds } = scope;
  return workloadIds
    .values()
    .flatMap((caller) =>
      workloadIds.flatMap((callee) => {
        const failure = caller === callee ? null : failureOf(scope, caller, callee);
        if (failure === null || passesOn(scope, caller, callee)) return [];
        return `calls from ${caller} to ${callee}: ${failure}. ${callee} itself: ${describeCallee(scope, caller, callee)}`;
      }),
    )
    .take(linksMax)
    .toArray();
}

function describeCallee(scope: BriefScope, caller: string, callee: string): string {
  const { topology, workloadIds, monitor, now, onsetMs } = scope;
  const replicas = topology.instancesOfWorkload.get(callee) ?? [];
  const cpu = monitor.activity.of(callee)?.cpu;
  const others = callersOf(topology, callee).filter((id) => id !== caller && workloadIds.includes(id));
  const { failing = [], quiet = [] } = Object.groupBy(others, (id) =>
    failureOf(scope, id, callee) === null ? 'quiet' : 'failing',
  );
  const parts = [
    `${replicas.filter(isInstanceReady).length} of ${replicas.length} ready`,
    cpu !== undefined &&
      cpu.watchedMs.lastAtMs > Math.max(now.fromMs, onsetMs + cpuSampleMs) &&
      `has used ${cpu.amount.lastAtMs > onsetMs + cpuSampleMs ? 'some' : 'NO'} CPU during the fault`,
    failing.length > 0 && `calls from ${listed(failing, 3)} fail too`,
    quiet.length > 0 && `no such failure is logged by ${listed(quiet, 3)}`,
  ];
  return parts.filter(Boolean).join('; ');
}

/** Whether a workload only repeats the error of one that it calls, and is not known to call the callee itself. */
function passesOn(scope: BriefScope, caller: string, callee: string): boolean {
  const used = calleesOf(scope.topology, caller);
  return !used.includes(callee) && used.some((id) => failureOf(scope, id, callee) !== null);
}

function templatesOf({ monitor }: BriefScope, workloadId: string): LoggedTemplate[] {
  const log = monitor.logHistory.workloads.get(`workload/${workloadId}`);
  return log ? [...log.recurring.values(), ...log.rare.values()] : [];
}

/** Quoting replaces the addresses of replicas by their ids. It is too slow to repeat for each pair of workloads. */
const samplesIn = memoizeWeak((scope: BriefScope) =>
  memoizeWeak(({ sample }: LoggedTemplate) => scope.quote(sample, Infinity)),
);

/** Whether a line has a workload or one of its replicas as a host. */
function names(scope: BriefScope, template: LoggedTemplate, id: string): boolean {
  const host = RegExp.escape(id.slice(id.lastIndexOf('/') + 1));
  return new RegExp(`(?<![\\w-])${host}(-\\d+\\b|(\\.[\\w.-]+)?:\\d)`).test(samplesIn(scope)(template));
}

/** The newest failure that the caller logs about the callee, and did not log before the fault. */
function failureOf(scope: BriefScope, caller: string, callee: string): string | null {
  const { before, now } = scope;
  const [newest] = templatesOf(scope, caller)
    .filter(({ counts }) => counts.lastAtMs > now.fromMs && counts.between(before.fromMs, before.toMs) === 0)
    .flatMap((template) => {
      const failure = failures.find(({ pattern }) => pattern.test(template.sample));
      return failure && names(scope, template, callee) ? { ...failure, atMs: template.counts.lastAtMs } : [];
    })
    .sort((a, b) => b.atMs - a.atMs);
  return newest ? `the caller logs that ${newest.text}, last ${ago(scope, newest.atMs)}` : null;
}
