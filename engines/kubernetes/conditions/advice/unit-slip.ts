import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import type { KubeNode } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import type { KubeFix } from '../cause.ts';
import type { DiagnosisSubject } from '../subject.ts';

/** An autoscaler may add a node that is several times larger than the present ones, but hardly this many times. */
const oversizeMin = 32;
const slips: Readonly<Record<string, readonly [written: RegExp, meant: string]>> = {
  cpu: [/^(\d{3,})$/, '$1m'],
  memory: [/^(\d{3,})G(i?)$/, '$1M$2'],
};

/** A fix for a request whose number is ordinary in the next smaller unit, and far beyond the largest node as written. */
export function unitSlipFix(subject: DiagnosisSubject, resource: string, largest: KubeNode): KubeFix | undefined {
  const { requests = {}, limits = {} } = subject.container?.resources ?? {};
  const [written, slip] = [String(requests[resource]), slips[resource]];
  // A limit that is as large, or a request for accelerators, shows that a very large node is meant.
  const isMeant = resource in limits || Object.keys(requests).some((name) => name.includes('/'));
  const offered = parseQuantity(largest.status.allocatable?.[resource]);
  if (!slip?.[0].test(written) || isMeant || !offered || parseQuantity(written)! < oversizeMin * offered)
    return undefined;
  const meant = written.replace(...slip);
  return subject.containerFix(
    templated(phrase('Request {0} instead of {1}, whose unit is probably wrong'), meant, written),
    { resources: { requests: { [resource]: meant } } },
    { path: `resources.requests.${resource}`, isShownWrong: true },
  );
}
