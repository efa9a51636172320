import { t, term } from '../language.ts';
import { formatRoundedDuration } from './numbers.ts';

/** A count of affected nodes (`some`) out of all `nodes` in the zone or site `of`. */
interface Nodes {
  readonly some: number;
  readonly nodes: number;
  readonly of: string;
}

/** Messages of diagnosis: evidence for and against a cause, what would confirm it, and why none is named. */
export const causeMessages = {
  // Process exits and stalls
  'exit-code': ({ exitCode }: { exitCode: number | null }) => t`it stopped with exit code ${exitCode}`,
  'polite-exit': ({ exitCode }: { exitCode: number | null }) => t`exit code ${exitCode} is a graceful shutdown`,
  'health-check-passes': () => t`its health check passes`,
  'peers-stand-still': () => t`most of its peers are stalled too, which suggests a shared cause`,
  'peers-grow-alike': () => t`the memory of its peers is growing too, which suggests load`,
  'instances-alike': ({ instances, of }: { instances: number; of: string }) =>
    t`${instances} instances of ${of} show the same symptom`,
  'engine-names-message': () => t`the engine reports one message that keeps being redelivered`,
  'redelivery-over': () => t`messages are being consumed, and redelivery has stopped`,
  'readers-end-in-turn': () => t`consumers crash one after another as messages are redelivered`,
  'network-cut': () => t`the engine reported a network disconnect`,

  // Operator actions
  'person-acted-before': ({ entity, withinMs }: { entity: string; withinMs: number }) =>
    t`an operator acted on ${entity} less than ${formatRoundedDuration(withinMs)} before`,
  'person-acted-before-queue': ({ entity, queue }: { entity: string; queue: string }) =>
    t`an operator acted on ${entity} before the backlog of ${queue} began`,
  'no-symptom': ({ workload }: { workload: string }) => t`most of ${workload} shows no symptom`,

  // Queues and their consumers
  'reader-is-back': () => t`a consumer has just recovered and is catching up on its backlog`,
  'reader-is-new': () => t`a consumer has just started, and work is being rebalanced`,
  'readers-changed': () => t`its consumers were changed recently`,
  'readers-down': ({ readers }: { readers: number }) => t`${readers} consumers are down`,
  'readers-fail': () => t`most consumers are failing, not just one`,
  'no-reader-known': () => t`it has no known consumer`,
  'one-reader-carries': () => t`one consumer has far more load than the others`,
  'busy-reader-does-no-more': () => t`the busy consumer completes no more than the others`,
  'busy-reader-was-slow': () => t`the busy consumer was slow and is catching up on its backlog`,
  'busy-reader-was-held-up': () =>
    t`the busy consumer or its node was unreachable or is failing, and is catching up on its backlog`,
  'loses-ground': () => t`its consumers work steadily, but more arrives than they complete`,
  'arrivals-rose': ({ factor }: { factor: number }) =>
    t`${Math.round(100 * (factor - 1))} % more messages arrive than before the backlog`,
  'sent-again': () => t`part of the load is retries of the same messages`,
  'resent-ratio': ({ ratio }: { ratio: number }) =>
    t`${Math.round(100 * ratio)} % of incoming messages are retries of messages that waited too long`,
  'source-was-away': () => t`the producer was unreachable and is now flushing its backlog`,

  // Services that call each other
  'calls-take': ({ usual, now }: { usual: number; now: number }) =>
    t`its latency is ${now.toPrecision(3)} ms, usually ${usual.toPrecision(3)} ms, and no downstream service explains it`,
  'calls-fail': ({ usual, now }: { usual: number; now: number }) =>
    t`${Math.round(100 * now)} % of the calls to it fail, usually ${Math.round(100 * usual)} %, and no downstream service explains it`,
  'calls-delayed': ({ caller, usual, now }: { caller: string; usual: number; now: number }) =>
    t`calls from ${caller} spend ${Math.round(now)} ms on the network, usually ${Math.round(usual)} ms`,
  'cpu-rose': () => t`its CPU use rose sharply at the same time`,
  'spans-end-early': () => t`more of its requests end in an error or skip their usual steps, as after an exception`,
  'see-other-ways': ({ service }: { service: string }) =>
    t`why requests take a different code path than before, according to the log of ${service}`,
  'callers-wait': ({ callers }: { callers: readonly string[] }) =>
    t`its callers show the same symptom: ${callers.join(', ')}`,
  'see-inside-service': ({ service }: { service: string }) => t`the metrics and logs of ${service}`,

  // Nodes, zones and sites
  'ran-on': () => t`its instances kept running while it was unreachable`,
  'ended-with-it': () => t`its instances went down with it`,
  'new-replicas-fail': ({ ratio }: { ratio: number }) =>
    t`the error rate of the new replicas is ${Math.round(100 * ratio)} percentage points higher than before the rollout`,
  'new-replicas-slower': ({ factor }: { factor: number }) =>
    t`the new replicas take ${Math.round(100 * (factor - 1))} % longer per item than before the rollout`,
  'down-while-hot': () => t`it was overheating when it went down`,
  'still-heard': () => t`its replicas are still in contact with their group`,
  'still-writing': () => t`its instances still write logs or spans`,
  'none-seen': () => t`the engine no longer sees any of its instances`,
  'deployed-on-it': () => t`a workload on it was deployed recently`,
  'whole-place-down': ({ place }: { place: string }) => t`its whole ${term(place)} is down`,
  'whole-place-unseen': ({ place }: { place: string }) => t`its whole ${term(place)} is unreachable`,
  'whole-zone-alike': () => t`its whole zone shows the same symptom`,
  'down-together': ({ count, nodes }: { count: number; nodes: string }) =>
    t`${count} nodes went down together: ${nodes}`,
  'nodes-down': ({ some, nodes, of }: Nodes) => t`${some} of ${nodes} nodes of ${of} are down`,
  'site-down': ({ some, nodes, of }: Nodes) =>
    t`${some} of ${nodes} nodes of ${of} are down, all behind the same network link`,
  'nodes-hot': (nodes: Nodes) => t`${formatNodes(nodes)} are overheating`,
  'nodes-lose-packets': (nodes: Nodes) => t`${formatNodes(nodes)} lose packets`,

  // Missing or inconsistent telemetry
  'nothing-arrives': ({ instances, of }: { instances: number; of: string }) =>
    t`no telemetry from any of ${instances} instances of ${of}`,
  'unlisted-arrive': ({ instances }: { instances: number }) =>
    t`${instances} unlisted instances are still sending samples`,

  // What to check to confirm a cause. Each text is shown both alone and after `not seen:`.
  'see-deployment': ({ workload }: { workload: string }) => t`a deployment of ${workload}`,
  'see-configuration': ({ workload }: { workload: string }) => t`a change of configuration of ${workload}`,
  'see-last-lines': () => t`its last log lines`,
  'see-who-wrote': () => t`the origin of those log lines, in the application`,
  'see-who-removed': () => t`the engine's audit log, for who removed it`,
  'see-who-acted': () => t`the engine's audit log, for who did it`,
  'see-what-keeps-it': () => t`what blocks its termination, such as a volume or a process waiting for disk I/O`,
  'see-exit-code': () => t`the exit code`,
  'see-work-counters': () => t`stalled work counters`,
  'see-stack': () => t`a stack dump of the process`,
  'see-heap': () => t`a heap histogram`,
  'see-arrivals': () => t`an arrival rate above the baseline`,
  'see-resent': () => t`how many messages were retried (queue.resent of their producers)`,
  'see-keys': () => t`message counts per key`,
  'see-redelivered': () => t`repeatedly redelivered messages`,
  'see-unlisted': () => t`samples from instances that are no longer listed`,
  'see-processes': ({ of }: { of: string }) => t`whether the processes of ${of} still run`,
  'see-own-side': ({ site }: { site: string }) => t`a check of ${site} from the remote side of the link`,
  'see-ping': ({ node }: { node: string }) => t`a ping of ${node} from another node`,
  'see-slow-neighbour': ({ node }: { node: string }) => t`another instance of ${node} that is slow`,

  // Why no cause is named
  'no-cause-fits': () => t`no known cause matches the symptoms`,
  'no-cause-sure': (best: {
    cause: string;
    of: string;
    confidence: number;
    least: number;
    missing: readonly string[];
  }) => {
    const settle = best.missing.length === 0 ? '' : t`; to confirm, check ${best.missing.join(', ')}`;
    return t`the most likely cause is ${term(best.cause)} of ${best.of}, but the evidence is too weak${settle}`;
  },
};

function formatNodes({ some, nodes, of }: Nodes): string {
  return some === nodes && nodes > 1 ? t`all ${nodes} nodes of ${of}` : t`${some} of ${nodes} nodes of ${of}`;
}
