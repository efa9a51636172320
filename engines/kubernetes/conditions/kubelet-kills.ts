import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { ContainerStatus, KubeEvent } from '../objects.ts';
import { lastTerminationOf } from './availability.ts';
import { causeConfidenceByEvidence, type KubeCause } from './cause.ts';
import { containerStartCause } from './containers.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import { kubeEventLastSeenAtMs } from './graph.ts';
import { diagnoseProbeFailure, latestProbeFailureEvent } from './probes.ts';
import type { ProbeSpec } from './shapes.ts';
import type { DiagnosisSubject } from './subject.ts';

/*
 * After 25 events about a pod the kubelet sends one every 5 min, which in a crash loop is nearly always `BackOff`. The
 * event that names the cause then goes stale, and expires after an hour. The length of each run still shows the cause.
 */

const eventsFreshMs = 15 * minuteMs;
/** Timestamps are whole seconds, and a program needs a moment to stop. */
const slackS = 5;
const killingProbes = ['startupProbe', 'livenessProbe'] as const;

/** When a probe that never passes has failed often enough. Its first attempt falls anywhere within a period. */
function killWindowS({
  initialDelaySeconds = 0,
  periodSeconds = 10,
  failureThreshold = 3,
  timeoutSeconds = 1,
}: ProbeSpec) {
  return {
    from: initialDelaySeconds + (failureThreshold - 1) * periodSeconds,
    to: initialDelaySeconds + failureThreshold * Math.max(periodSeconds, timeoutSeconds) + timeoutSeconds,
  };
}

/** The probe or hook for which the kubelet keeps killing a container; null if nothing points to one. */
export function kubeletKillCause(
  subject: DiagnosisSubject,
  status: ContainerStatus,
  events: readonly KubeEvent[],
): KubeCause | null {
  const { graph, pod, container, spec } = subject;
  const { exitCode = 1, startedAt = '', finishedAt = '' } = lastTerminationOf(status) ?? {};
  // A kill by the kubelet shows as SIGKILL or SIGTERM, or as a clean exit if the program handles SIGTERM.
  if (![0, 137, 143].includes(exitCode)) return null;
  const ranS = (Date.parse(finishedAt) - Date.parse(startedAt)) / 1_000;
  const isKilledWithin = ({ from, to }: { from: number; to: number }, probe?: ProbeSpec) => {
    const [graceS = 30] = [probe, spec].flatMap(
      (part) => firstValueAtFieldPath<number>(part, 'terminationGracePeriodSeconds') ?? [],
    );
    // SIGKILL comes only at the end of the grace period, and a preStop hook may use any part of it.
    const waitedS = exitCode === 137 ? graceS : 0;
    const mayWaitS = firstValueAtFieldPath(container, 'lifecycle.preStop') ? graceS : waitedS;
    return ranS >= from + waitedS - 1 && ranS <= to + mayWaitS + slackS;
  };
  const timed = killingProbes.filter(
    (name) => container?.[name] && isKilledWithin(killWindowS(container[name]), container[name]),
  );
  const reported = killingProbes.findLast((name) => {
    const failure = latestProbeFailureEvent(events, name);
    if (failure === undefined) return false;
    const wasRepeated = (failure.series?.count ?? failure.count ?? 1) >= 2 * (container?.[name]?.failureThreshold ?? 3);
    const isFresh = kubeEventLastSeenAtMs(failure) > Date.parse(startedAt) - eventsFreshMs;
    return isFresh || timed.includes(name) || (wasRepeated && name === 'livenessProbe');
  });
  if (reported !== undefined) return diagnoseProbeFailure(subject, reported, events);
  // A younger crash loop would still have the event.
  if (graph.ageMs(pod?.metadata.creationTimestamp) < eventsFreshMs || status.restartCount < 5) return null;
  const confidence = causeConfidenceByEvidence.likely;
  // Hardly anything but the kubelet sends SIGTERM, so the length of that run does not matter.
  const probe = timed[0] ?? (exitCode === 143 && container?.livenessProbe ? 'livenessProbe' : undefined);
  if (firstValueAtFieldPath(container, 'lifecycle.postStart') && isKilledWithin({ from: 0, to: 0 })) {
    const summary = templated(
      phrase('{0} is stopped right after each start, probably because its postStart hook fails'),
      subject.name,
    );
    return { ...containerStartCause(subject, 'FailedPostStartHook', ''), summary, confidence };
  }
  if (probe === undefined) return null;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = container?.[probe] ?? {};
  const summary = templated(
    phrase(
      '{0} is probably killed because its {1} probe fails: it is stopped after each start, and the probe allows it {2} s (initialDelaySeconds + failureThreshold × periodSeconds)',
    ),
    subject.name,
    probe.replace('Probe', ''),
    initialDelaySeconds + failureThreshold * periodSeconds,
  );
  const cause = diagnoseProbeFailure(subject, probe, events);
  const run = templated(
    phrase('Its last run ended after {0} s with code {1}; no event about the probe is left'),
    ranS,
    exitCode,
  );
  return { ...cause, summary, evidence: [run, ...cause.evidence], confidence };
}
