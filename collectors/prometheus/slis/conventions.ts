import type { LabelMatch } from '../../../config/profile.ts';
import type { PrometheusLabels } from '../series.ts';

const anyWord = (...words: string[]) => new RegExp(`(^|_)(${words.join('|')})(_|$)`, 'i');

/** Runtimes, the platform, and the monitoring itself. */
const platform = new RegExp(
  `^(${[
    'go|process|python|nodejs|jvm|dotnet|erlang|net|node|windows|container|machine|engine_daemon|storage_operation',
    'kube|kubelet|kubeproxy|apiserver|etcd|coredns|workqueue|controller_runtime|prober|csi|cilium|certmanager|argocd',
    'prometheus|promhttp|alertmanager|scrape|otelcol|grafana|thanos|promtail|pushgateway|homeostat',
  ].join('|')})_|_exporter_|:`,
  'i',
);
export const isPlatformMetric = (metric: string): boolean => platform.test(metric);

/** Stores, brokers and proxies count many steps of each piece of work. Their profiles say which matter. */
const middleware = /^(pg|cnpg|pgbouncer|mysql|mongodb|redis|memcached|rabbitmq|kafka|envoy|haproxy|traefik|caddy)_/i;
/** A program's calls to its platform, brokers and stores, and the calls that keep it a member or fetch its work. */
const clientCall = anyWord(
  'clients?|sdk|outgoing|outbound|egress|k8s|kube\\w*|apiserver|polls?|polling|leases?|watch(es)?',
  'publish|producer|template|driver',
);
const notWork = anyWord(
  'n?ack(s|ed)?|acknowledge\\w*|health\\w*|heartbeats?|pings?|probes?|checks?|scrapes?|metrics|telemetry|logs?|gc',
  'upstream|packets|security|conn\\w*|dials?|dns|tls|cache|pool|db|sql|repository|retry|retries|attempts?',
  'auth[nz]?|authenticat\\w+|authori[sz]\\w+|logins?|validations?|config\\w*|reloads?|leader|locks?',
  'bytes|size|last|timestamp|current|active|flight|ratio|rate|sum|bucket|created$|max|info|seconds_total',
);
const requestNoun = anyWord('requests?|responses?|calls?|rpcs?|quer(y|ies)|commands?');
const jobNoun = anyWord(
  'jobs?|tasks?|messages?|events?|records?|items?|batch(es)?|orders?|runs?|activit(y|ies)|workflows?|consume',
);
const goodWord = anyWord('success(es|ful)?|succeeded|completed?|ok|done|delivered');
const endedWord = anyWord('processed|finish(ed)?|handled|executed');
/** Programs differ in whether a counter with such a name includes their failures. */
export const mayExcludeFailures = (metric: string): boolean => endedWord.test(metric);
/** A pipeline passes its work on, or loses it. */
const sentWord = anyWord('sent|written|exported|forwarded');
const lostWord = anyWord('dropped|discarded|lost');
const badWord = anyWord('fail(s|ed|ures?)?|error(s|ed)?|exceptions?');
/** Such a counter has no good work under any status, and so could never show a recovery. */
const refusedWord = anyWord('reject(s|ed|ions?)?|refused|denied|dropped|deferred|bounced|throttled|timeouts?');
/** StatsD's counters have no suffix. */
const counterEnd = /_total$|_(seconds|milliseconds|ms|duration|latency|time)_count$|_(requests|processed|finish(ed)?)$/;

/** A metric with any other name may be a gauge, and is read only if its target declares it as a counter. */
export const needsDeclaredType = (metric: string): boolean => !counterEnd.test(metric);

const mayCountWork = (metric: string) => ![platform, middleware, notWork, clientCall].some((word) => word.test(metric));

/** The labels that may name what a call does. */
const operationLabels = ['operation', 'method', 'rpc_method', 'grpc_method', 'verb', 'kind', 'resource'];
const peerLabels = ['peer_service', 'net_peer_name', 'client_name', 'remote_service', 'target_service', 'dependency'];
export const clientCallLabels = [...operationLabels, ...peerLabels];
const controlOperation = /^((long_?)?poll|leases?$|lease_?(keep|renew)|renew_?lease|watch$)/i;

/**
 * Whether a counter of requests is that of a client: it names its peer, or has polls or lease renewals among its calls.
 * The other calls in such a counter are no work either, since a worker also reports a failed job with a good call.
 */
export const countsClientCalls = (metric: string, labels: PrometheusLabels): boolean =>
  clientCall.test(metric) ||
  (requestNoun.test(metric) &&
    (peerLabels.some((label) => labels[label]) ||
      operationLabels.some((label) => controlOperation.test(labels[label] ?? ''))));

/** The calls among a server's own that only show that it is alive. */
export const livenessCalls: LabelMatch = {
  labels: ['operation', 'method'],
  matches: /^(?:[Pp]ing|[Hh]eart[Bb]eat|[Hh]ealth(_?[Cc]heck)?)$/u,
};

export const namesWork = (metric: string): boolean => requestNoun.test(metric) || jobNoun.test(metric);

export const unitOf = (metric: string): 'requests' | 'jobs' =>
  requestNoun.test(metric) || answers.test(metric) ? 'requests' : 'jobs';

const answers = /_(http_status|responses|status_codes)$/;
const isCountOfWork = (metric: string) => (metric.endsWith('_count') && namesWork(metric)) || answers.test(metric);

/** Whether a counter's labels may tell good work from bad. */
export const mayHaveResults = (metric: string): boolean =>
  (counterEnd.test(metric) || isCountOfWork(metric)) &&
  mayCountWork(metric) &&
  ![badWord, refusedWord, goodWord].some((word) => word.test(metric));

/** Whether any convention may need this metric. */
export const isConventionalMetric = (metric: string): boolean =>
  (isCountOfWork(metric) ||
    [counterEnd, goodWord, endedWord, sentWord, lostWord, badWord].some((word) => word.test(metric))) &&
  mayCountWork(metric);

/** Equal for the metrics that count the same work, such as a counter and its histogram. */
export const stemOf = (metric: string): string =>
  metric
    .split('_')
    .filter(
      (word) => ![goodWord, endedWord, sentWord, lostWord, badWord, unitWord].some((pattern) => pattern.test(word)),
    )
    .map((word) => word.replace(/s$/, ''))
    .join('_');
const unitWord = anyWord('total|count|seconds|milliseconds|ms|duration|latency|time|processing|execution|runtime');

const atLimit = /_(limit_(reached|exceeded)|throttled|shed)(?=_|$)/;

export const countsRefusals = (metric: string): boolean => atLimit.test(metric);

export interface CounterPair {
  readonly metric: string;
  /** `ended` work includes the failures. */
  readonly counts: 'good' | 'ended';
  /** Programs differ in their words, so these are alternatives: a workload takes the first that it has. */
  readonly failures: readonly string[];
  /** The counters of the same work that was refused at a limit, as with a 429. */
  readonly refusals: readonly string[];
}

/** Each counter of successes or of all the work that has counters of its failures. Of those with one stem, the best is first. */
export function pairsAmong(names: readonly string[]): CounterPair[] {
  const listed = new Set(names);
  // The bare name of a summary holds its quantiles.
  const counters = names.filter((name) => isConventionalMetric(name) && !listed.has(`${name}_count`));
  const refusalsOf = Map.groupBy(counters.filter(countsRefusals), (name) =>
    stemOf(name.replace(atLimit, '').replace(/_concurren(t|cy)/, '')),
  );
  const pairs = new Map<string, CounterPair[]>();
  for (const [stem, alike] of Map.groupBy(counters, stemOf)) {
    const [failed, lost] = [alike.filter((name) => badWord.test(name)), alike.filter((name) => lostWord.test(name))];
    const others = alike.filter((name) => !failed.includes(name) && !lost.includes(name));
    const named = [goodWord, sentWord, endedWord].flatMap((word) => others.filter((name) => word.test(name)));
    const own = [...new Set([...named, ...others.filter(namesWork)])].flatMap((metric): CounterPair | [] => {
      const isSent = sentWord.test(metric);
      // Elsewhere than in a pipeline, work may be dropped on purpose.
      const failures = isSent ? [...new Set([...lost, ...failed])] : failed;
      const counts = isSent || goodWord.test(metric) ? 'good' : 'ended';
      return failures.length > 0 ? { metric, counts, failures, refusals: refusalsOf.get(stem) ?? [] } : [];
    });
    if (own.length > 0) pairs.set(stem, own);
  }
  // StatsD repeats a counter with the values of its labels appended.
  const isRepeat = (stem: string) => [...stem.matchAll(/_/g)].some(({ index }) => pairs.has(stem.slice(0, index)));
  return [...pairs].flatMap(([stem, own]) => (isRepeat(stem) ? [] : own));
}

/** Returns a function that finds the counters of errors whose names begin like that of a counter, up to its word for work. */
export function siblingFailuresAmong(names: readonly string[]): (metric: string) => string[] {
  const subjectOf = (metric: string) => {
    const words = metric.split('_');
    return stemOf(words.slice(0, words.findLastIndex(namesWork) + 1).join('_'));
  };
  const failures = names.filter((name) => badWord.test(name) && counterEnd.test(name) && mayCountWork(name));
  const bySubject = Map.groupBy(failures.filter(namesWork), subjectOf);
  return (metric) => bySubject.get(subjectOf(metric)) ?? [];
}
