import type { RangeSeries } from '../../prediction/prometheus.ts';
import { type Columns, toColumns } from '../columns.ts';

export interface RecordedSeries {
  readonly labels: Readonly<Record<string, string>>;
  readonly timesMs: Columns;
  /** Numbers, or Prometheus's words for those that JSON lacks. */
  readonly values: Columns;
}

export interface PrometheusEvidence {
  readonly series: readonly RecordedSeries[];
  /** Alert rules, targets and the like, by their path under `/api/v1/`, as they were before the fault. */
  readonly documents: Readonly<Record<string, unknown>>;
}

async function read<Data>(url: string, path: string): Promise<Data> {
  const response = await fetch(`${url}/api/v1/${path}`);
  if (!response.ok) throw new Error(`Prometheus, ${path}: ${await response.text()}`);
  return ((await response.json()) as { data: Data }).data;
}

export async function readDocuments(url: string): Promise<PrometheusEvidence['documents']> {
  const paths = ['rules', 'targets', 'metadata', 'status/config'];
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await read(url, path)])));
}

/** Every sample that the stack's Prometheus has, at the time at which it was scraped. */
export async function readAllSeries(url: string): Promise<RecordedSeries[]> {
  const query = new URLSearchParams({ query: '{__name__=~".+"}[1d]' });
  const { result } = await read<{ result: RangeSeries[] }>(url, `query?${query}`);
  return result.map(({ metric, values }) => ({
    labels: metric,
    timesMs: toColumns(values.map(([atS]) => Math.round(atS * 1_000))),
    values: toColumns(values.map(([, text]) => (Number.isFinite(Number(text)) ? Number(text) : text))),
  }));
}
