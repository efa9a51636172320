import { durationText } from '../../text.ts';
import { t } from '../language.ts';

interface MeasuredByCaller {
  caller: string;
  service: string;
  now: number;
  usual: number;
}

/** Evidence about services that answer requests or work off a task queue. */
export const serviceMessages = {
  'service-blocked': ({ service, now }: { service: string; now: number }) =>
    t`${Math.round(now)} sessions or requests wait inside ${service}, such as for a lock`,
  'service-fails': ({ service, now, usual }: { service: string; now: number; usual: number }) =>
    t`${service} fails ${Math.round(100 * now)} % of its work, usually ${Math.round(100 * usual)} %`,
  'service-slow': ({ service, now, usual }: { service: string; now: number; usual: number }) =>
    t`${service} takes ${Math.round(now)} ms, usually ${Math.round(usual)} ms`,
  'callers-see-failures': ({ caller, service, now, usual }: MeasuredByCaller) =>
    t`${Math.round(100 * now)} % of the calls from ${caller} to ${service} fail, usually ${Math.round(100 * usual)} %`,
  'callers-see-delay': ({ caller, service, now, usual }: MeasuredByCaller) =>
    t`${caller} waits ${Math.round(now)} ms for ${service}, usually ${Math.round(usual)} ms; the time is not seen inside ${service}, so check the network and proxies on the way`,
  'service-does-less': ({ service, now, usual }: { service: string; now: number; usual: number }) =>
    t`${service} finishes ${now.toFixed(1)} a second while work waits, instead of ${usual.toFixed(1)}`,
  'service-down': ({ service }: { service: string }) => t`no replica of ${service} is serving`,
  'waits-for-dependency': ({ service, dependency }: { service: string; dependency: string }) =>
    t`${service} is impaired too, and depends on ${dependency}`,
  'ready-without-requests': ({ service }: { service: string }) => t`${service} is ready, but its requests have stopped`,
  'callers-still-busy': ({ callers }: { callers: readonly string[] }) =>
    t`its callers still have traffic: ${callers.join(', ')}`,
  'callers-changed': ({ callers }: { callers: readonly string[] }) =>
    t`its callers were changed at that time: ${callers.join(', ')}`,
  'address-may-be-stale': ({ service }: { service: string }) =>
    t`${service} restarted at that time, so a proxy may hold a stale upstream address and need a reload`,
  'scrapes-fail': () => t`running, but it no longer answers the scrapes of its metrics`,
  'exporter-unanswered': ({ service }: { service: string }) => t`${service} runs, but its exporter gets no answer`,
  'dependencies-answer': () => t`every dependency that is known still answers`,
  'peers-take-tasks': () => t`the other consumers take and finish tasks`,
  'no-task-in-progress': () => t`its consumers have no task in progress`,
  'dependencies-normal': ({ services }: { services: readonly string[] }) =>
    t`these dependencies are normal: ${services.join(', ')}`,
  'demand-rose': ({ now, usual }: { now: number; usual: number }) =>
    t`${now.toFixed(1)} requests or tasks arrive a second, usually ${usual.toFixed(1)}`,
  'cpu-saturated': ({ ratio }: { ratio: number }) =>
    t`its replicas use ${Math.round(100 * ratio)} % of their CPU limit`,
  'replica-throttled': ({ ratio }: { ratio: number }) =>
    t`a replica is throttled at its CPU limit in ${Math.round(100 * ratio)} % of CFS periods`,
  'awaits-end-of-flapping': ({ forMs }: { forMs: number }) =>
    t`the fault is flapping; waiting until it has stayed away for ${durationText(forMs)}`,
  'cpu-stopped': ({ service }: { service: string }) =>
    t`${service} runs, but has stopped using any CPU, as a frozen process does`,
  'see-dependencies': ({ services }: { services: readonly string[] }) =>
    t`the latency or blocked sessions of ${services.join(', ')}`,
  'see-active-tasks': ({ service }: { service: string }) => t`whether ${service} has tasks in progress (work.active)`,
  'see-route': ({ service }: { service: string }) =>
    t`the address at which callers look for ${service}, and their error logs`,
  'more-replicas-cannot-help': ({ incident }: { incident: string }) =>
    t`more replicas would not help against the cause of ${incident}`,
};
