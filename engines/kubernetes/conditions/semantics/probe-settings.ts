import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { causeConfidenceByEvidence } from '../cause.ts';
import { logExcerptsOf } from '../containers.ts';
import { latestProbeFailureEvent, type ProbeName } from '../probes.ts';
import type { PodFailure, SpecRule } from './explanation.ts';

export function failingProbeOf({ subject: { graph, pod, container }, cause }: PodFailure) {
  const name = cause.field?.path.split('.').at(-1) as ProbeName;
  const spec = cause.type === 'probe-failing' ? container?.[name] : undefined;
  return spec && pod
    ? { name, spec, message: latestProbeFailureEvent(graph.events('Pod', pod), name)?.message ?? '' }
    : null;
}

/** What the failure of a probe says about its settings. */
export const probeSettingRule: SpecRule = (failure) => {
  const { subject, cause } = failure;
  const probe = failingProbeOf(failure);
  if (probe === null || cause.confidence === causeConfidenceByEvidence.proven) return null;
  const { name, spec, message } = probe;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3, timeoutSeconds = 1 } = spec;
  const { port, host } = spec.httpGet ?? spec.tcpSocket ?? {};
  const add = (text: string, ...values: string[]) => ({
    why: templated('{0}. {1}', cause.summary, templated(text, ...values)),
  });
  if (typeof port === 'string' && !subject.container!.ports?.some((one) => one.name === port))
    return add(phrase('The container has no port named {0}'), port);
  if (host && !subject.spec.hostNetwork)
    return add(
      phrase('The kubelet connects from the node to the host {0} instead of the pod IP: remove host from the probe'),
      host,
    );
  if (/HTTP response to HTTPS|malformed HTTP response/.test(message))
    return add(phrase('The scheme of the probe, HTTP or HTTPS, is not that of the port'));
  if (/statuscode: 400/.test(message) && !spec.httpGet?.httpHeaders?.some((one) => /^host$/i.test(one.name)))
    return add(phrase('A probe sends the pod IP as its Host header: check httpHeaders and scheme'));
  if (/deadline exceeded|timed out|Timeout/.test(message))
    return add(phrase('The answer takes longer than timeoutSeconds ({0})'), `${timeoutSeconds}`);
  const guardsStart = name === 'startupProbe' || (name === 'livenessProbe' && !subject.container!.startupProbe);
  return guardsStart && /refused/.test(message) && !logExcerptsOf(subject).some(({ listening }) => listening)
    ? add(
        phrase('It has at most {0} s to start listening (initialDelaySeconds + failureThreshold × periodSeconds)'),
        `${initialDelaySeconds + failureThreshold * periodSeconds}`,
      )
    : null;
};
