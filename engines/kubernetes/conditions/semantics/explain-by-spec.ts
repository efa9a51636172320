import { containerStatusesOf, lastTerminationOf } from '../availability.ts';
import { type KubeCause, sanitizeKubeMessage } from '../cause.ts';
import { lastLogLines, logExcerptsOf } from '../containers.ts';
import { throttledProbeRule } from '../cpu-throttling.ts';
import { distinctLogLines } from '../log-lines.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { idOfObjectRef } from '../workloads.ts';
import { commandRule } from './command.ts';
import { environmentRules } from './environment.ts';
import { withExplanation } from './explanation.ts';
import { mountRule } from './mounts.ts';
import { podNetworkRules } from './network.ts';
import { probeSettingRule } from './probe-settings.ts';
import { defaultedResourceLines, resourceRules } from './resources.ts';

function errorTextOf(subject: DiagnosisSubject, cause: KubeCause): string {
  const { pod, container } = subject;
  const status = pod && containerStatusesOf(pod).find(({ name }) => name === container?.name);
  const errors = distinctLogLines(logExcerptsOf(subject)[0]?.errors ?? [], 3);
  // The last lines of a program that was killed, or still runs, are ordinary output.
  const last =
    cause.type === 'container-crashing' ? lastLogLines(subject).filter((line) => !/\b(info|debug)\b/i.test(line)) : [];
  const reported = cause.type === 'container-cannot-start' ? status?.state?.waiting?.message : '';
  return [
    sanitizeKubeMessage(status ? lastTerminationOf(status)?.message : ''),
    sanitizeKubeMessage(reported),
    ...errors,
    ...last,
  ].join('\n');
}

/** Explains a pod's failure by how Kubernetes resolves its spec. Returns the same cause if the spec explains nothing. */
export function explainBySpec(subject: DiagnosisSubject, cause: KubeCause): KubeCause {
  if (idOfObjectRef(cause.object) !== subject.workload.id || /^(image-pull|reference|rbac)/.test(cause.type))
    return cause;
  const failure = { subject, cause, text: errorTextOf(subject, cause) };
  const isResourceKill = cause.type === 'container-oom-killed' || cause.type === 'pod-evicted';
  const rules = [
    ...resourceRules,
    ...(isResourceKill
      ? []
      : [...podNetworkRules, commandRule, ...environmentRules, mountRule, throttledProbeRule, probeSettingRule]),
  ];
  const found =
    subject.pod?.spec.nodeName &&
    rules
      .values()
      .map((rule) => rule(failure))
      .find(Boolean);
  const explained = found ? withExplanation(cause, found) : cause;
  return explained.field?.path.includes('.resources')
    ? { ...explained, evidence: [...defaultedResourceLines(subject), ...explained.evidence] }
    : explained;
}
