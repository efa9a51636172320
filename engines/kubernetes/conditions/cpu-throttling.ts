import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { formatQuantity, parseQuantity } from '../quantity.ts';
import { causeConfidenceByEvidence, type KubeCause, kubeEventEvidenceLines } from './cause.ts';
import { logEvidenceLine, logExcerptsOf } from './containers.ts';
import { locateFields } from './field-paths.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from './graph.ts';
import { distinctLogLines } from './log-lines.ts';
import type { SpecRule } from './semantics/explanation.ts';
import { failingProbeOf } from './semantics/probe-settings.ts';
import { defaultedResourceLines } from './semantics/resources.ts';
import { isAuxiliaryPort, serviceBackendsOf } from './services.ts';
import type { DiagnosedService } from './shapes.ts';
import { DiagnosisSubject } from './subject.ts';
import { type DiagnosedWorkload, isBatchWorkload, isPodReady } from './workloads.ts';

const thresholds = { usedRatio: 0.85, throttledRatio: 0.5, lastingMs: 2 * minuteMs } as const;
const timeout = /deadline exceeded|timed out|Timeout/;
const slowness =
  /\bslow\b|timed out|deadline exceeded|falling behind|behind schedule|missed (its |a )?(deadline|heartbeat)/i;
const longDuration = /\b(took|in|duration|latency|elapsed)\W{1,3}(\d{4,}(\.\d+)? ?ms|[1-9][\d.]* ?s)\b/i;

/** Describes a container that its CPU limit holds back. Whether that does harm is for the caller to show. */
function throttlingOf(subject: DiagnosisSubject, lastingMs: number): KubeCause | null {
  const { graph, workload, pod, container } = subject;
  const pressure = pod && container && graph.snapshot.cpuPressureOf?.(pod, container.name);
  const limit = container?.resources?.limits?.cpu;
  if (!pressure || !limit || pressure.observedMs < lastingMs) return null;
  const { usedRatio, throttledRatio } = pressure;
  const isCounted = throttledRatio !== null && throttledRatio >= thresholds.throttledRatio;
  // A container that is stopped by the equal limit of its pod is not counted as throttled itself.
  if (!isCounted && usedRatio < thresholds.usedRatio) return null;
  // Rounded, so that the condition does not change with every measurement.
  const percent = (ratio: number) => Math.min(100, 10 * Math.round(10 * ratio));
  const cpu = formatQuantity('cpu', Math.max(0.25, 2 * (parseQuantity(limit) ?? 0)));
  const hint = templated(phrase('Raise the CPU limit, for example to {0}, or find out what uses the CPU'), cpu);
  const { namespace } = workload.ref;
  const isCapped =
    graph.all('resourcequotas', namespace).length +
      locateFields(graph.all('limitranges', namespace), 'spec.limits.max|maxLimitRequestRatio.cpu').length >
    0;
  // Without a request of its own, the request would rise with the limit, and the pod might fit on no node.
  const resources = { limits: { cpu }, requests: { cpu: container?.resources?.requests?.cpu ?? limit } };
  return {
    type: 'cpu-throttled',
    object: subject.ref,
    reason: null,
    summary: templated(phrase('{0} is throttled at its CPU limit of {1}'), subject.name, String(limit)),
    field: subject.fields('container.resources.limits.cpu')[0],
    evidence: [
      !isCounted
        ? templated(phrase('It uses about {0}% of that limit'), percent(usedRatio))
        : templated(phrase('It is throttled in about {0}% of the periods in which it runs'), percent(throttledRatio)),
      ...defaultedResourceLines(subject),
    ],
    fix: subject.containerFix(hint, { resources }, { path: 'resources.limits.cpu', isShownWrong: !isCapped, hint }),
    confidence: causeConfidenceByEvidence.reported,
  };
}

/** Explains a probe that times out, or a start that takes too long, by the CPU limit. */
export const throttledProbeRule: SpecRule = (failure) => {
  const message = failingProbeOf(failure)?.message ?? '';
  const isLate =
    timeout.test(message) ||
    (message.includes('refused') && failure.cause.confidence < causeConfidenceByEvidence.proven);
  const found = isLate ? throttlingOf(failure.subject, 0) : null;
  return found && { why: found.summary, field: found.field, evidence: found.evidence, fix: found.fix };
};

/** The containers of a workload's ready pods that have been throttled for some time. */
export function throttledContainersOf(graph: DiagnosisGraph, workload: DiagnosedWorkload) {
  return workload.pods.flatMap((pod) =>
    pod.spec.containers.flatMap(({ name }) => {
      if (!graph.snapshot.cpuPressureOf?.(pod, name) || !isPodReady(pod)) return [];
      const subject = new DiagnosisSubject(graph, workload, pod, name);
      const cause = throttlingOf(subject, thresholds.lastingMs);
      return cause ? { subject, cause } : [];
    }),
  );
}

/** Reports a ready workload whose probes or log show that throttling slows it. A limit that only paces work is fine. */
export function slowedByLimitCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  if (isBatchWorkload(workload)) return null;
  for (const { subject, cause } of throttledContainersOf(graph, workload)) {
    const { pod, container } = subject;
    const isRecent = (atMs: number) => graph.nowMs - atMs < 6 * minuteMs;
    const probes = graph
      .events('Pod', pod!)
      .filter(
        (one) =>
          /^(Readiness|Liveness)/.test(one.message ?? '') &&
          timeout.test(one.message!) &&
          one.involvedObject.fieldPath?.includes(`{${container!.name}}`) &&
          (one.series?.count ?? one.count ?? 1) >= 3 &&
          isRecent(kubeEventLastSeenAtMs(one)),
      );
    if (probes.length > 0) return { ...cause, evidence: [...kubeEventEvidenceLines(probes), ...cause.evidence] };
    const serves = graph
      .all<DiagnosedService>('services', workload.ref.namespace)
      .some(
        (service) =>
          service.spec.ports?.some(({ name }) => !isAuxiliaryPort(name)) &&
          serviceBackendsOf(graph, service).some((one) => one.workload === workload),
      );
    const { last = [], errors = [] } = logExcerptsOf(subject).find(({ previous }) => !previous) ?? {};
    const slow = [...errors, ...last].filter(
      ({ atMs, text }) =>
        isRecent(atMs) && (slowness.test(text) || ((serves || /\bwarn/i.test(text)) && longDuration.test(text))),
    );
    if (new Set(slow.map(({ atMs }) => atMs)).size >= 2)
      return {
        ...cause,
        suspected: true,
        evidence: [...distinctLogLines(slow, 2).map(logEvidenceLine), ...cause.evidence],
      };
    // A server that never gets off its limit makes every request wait, though nothing shows that anyone minds.
    if (serves && graph.snapshot.cpuPressureOf!(pod!, container!.name)!.usedRatio >= thresholds.usedRatio)
      return { ...cause, isWarning: true };
  }
  return null;
}
