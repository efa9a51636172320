import {
  type ResultProtocol,
  resultOfValue,
  type WorkResult,
  worstResultOf,
} from '../../../model/telemetry/results.ts';
import type { PrometheusLabels } from '../series.ts';

/** The labels with an HTTP status or a gRPC code, or with OpenTelemetry's name of an error. */
export const protocolLabels = [
  ...['status_code', 'statusCode', 'response_code', 'http_status', 'http_status_code', 'http_code', 'response_status'],
  ...['http_response_status_code', 'status_class', 'code_class', 'response_code_class'],
  ...[
    'grpc_code',
    'grpc_status',
    'grpc_status_code',
    'rpc_grpc_status_code',
    'rpc_response_status_code',
    'rpc_connect_rpc_error_code',
    'error_type',
  ],
];

const resultLabels = [
  ...['status', 'code', ...protocolLabels, 'job_status', 'task_status', 'task_state'],
  ...['result', 'outcome', 'state', 'phase', 'success', 'error', 'failed', 'exception'],
];

/** The labels that may hold a metric's result. Some libraries put the metric's name first: `batch_job_status`. */
export function resultLabelsOf(metric: string): string[] {
  const words = metric.split('_').filter((word) => !/^(total|count|(milli)?seconds|ms|duration)$/.test(word));
  const nouns = [words.join('_'), words.at(-1) ?? ''].map((noun) => noun.replace(/s$/, ''));
  const prefixed = nouns.flatMap((noun) => ['status', 'state', 'result', 'outcome'].map((end) => `${noun}_${end}`));
  return [...new Set([...resultLabels, ...prefixed.filter((label) => /^[a-z]\w*$/i.test(label))])];
}

/**
 * The HTTP status of a series, or its class, such as `4xx`. Undefined if it has none, or if its result differs from what the
 * status says, as when the owner counts 404 as good.
 */
export function httpStatusOf(labels: PrometheusLabels, result: string | null): string | undefined {
  const statuses = ['status', 'code', ...protocolLabels].map((name) => labels[name]?.toLowerCase() ?? '');
  const status = statuses.find((value) => /^[1-5]\d\d$/.test(value)) ?? statuses.find((one) => /^[1-5]xx$/.test(one));
  return status !== undefined && status < '4' === (result === 'good' || result === 'ended') ? status : undefined;
}

/** These name what went wrong, and are empty or `none` otherwise. */
export const errorLabels = ['error_type', 'rpc_connect_rpc_error_code', 'error', 'exception'];

function protocolOf(metric: string, label: string): ResultProtocol {
  if (/rpc/i.test(label)) return 'grpc';
  if (/http|response_code/i.test(label)) return 'http';
  if (/[sl]mtp/i.test(metric)) return 'smtp';
  if (/grpc/i.test(metric)) return 'grpc';
  return /http/i.test(metric) ? 'http' : 'unknown';
}

function resultOfLabel(metric: string, label: string, value: string): WorkResult {
  if (['success', 'error', 'failed'].includes(label) && /^(true|false|yes|no|0|1)$/i.test(value))
    return /^(true|yes|1)$/i.test(value) === (label === 'success') ? 'good' : 'bad';
  const result = resultOfValue(value, protocolOf(metric, label));
  if (!errorLabels.includes(label)) return result;
  if (/^(none|nil|null|<nil>|-)$/i.test(value)) return 'good';
  return result === 'unknown' ? 'bad' : result;
}

/** The worst result that any of these labels tells; null if the series has none of them. */
export function resultOfLabels(
  metric: string,
  labels: PrometheusLabels,
  names: readonly string[] = resultLabelsOf(metric),
): WorkResult | null {
  const worstOf = (areErrors: boolean) =>
    worstResultOf(
      names.flatMap((name) =>
        labels[name] && errorLabels.includes(name) === areErrors ? resultOfLabel(metric, name, labels[name]) : [],
      ),
    );
  const [status, error] = [worstOf(false), worstOf(true)];
  // A handler may turn an exception into the answer to a client's mistake. And to name no error explains no status.
  const isFailed = error === 'bad' && (status === 'good' || status === 'unknown');
  return isFailed ? 'bad' : (status ?? error);
}
