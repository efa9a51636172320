import { t } from '../messages/language.ts';

type Labels = Readonly<Record<string, string | undefined>>;

/** The labels that mark one cluster's telemetry in a store or an Alertmanager that several clusters share. */
export type ClusterSelector = Readonly<Record<string, string>>;

export const labelNamePattern = /^[A-Za-z_]\w*$/;

/** The labels by which Prometheus setups, OpenTelemetry and managed services name a cluster. */
export const clusterLabels = [
  'cluster',
  'k8s_cluster_name',
  'cluster_name',
  'k8s_cluster',
  'kube_cluster',
  'cluster_id',
];

/** A missing label is no evidence, since many rules aggregate it away. */
export function isOfOtherCluster(labels: Labels, selector: ClusterSelector = {}): boolean {
  return Object.entries(selector).some(([label, value]) => (labels[label] || value) !== value);
}

export const selectorText = (selector: ClusterSelector): string =>
  Object.entries(selector)
    .map(([label, value]) => `${label}=${value}`)
    .join(',');

/** Why a source's selector does not select one cluster. */
export interface SelectionProblem {
  readonly why: string;
  readonly fix: string;
}

const listedMax = 20;

export function severalClustersProblem(label: string, values: readonly string[]): SelectionProblem {
  const sorted = values.toSorted();
  const listed = sorted.slice(0, listedMax).map((value) => selectorText({ [label]: value }));
  const example = sorted.find(Boolean) ?? '';
  const setting = `cluster.selector: { ${label}: ${JSON.stringify(example)} }`;
  return {
    why: t`the server holds ${values.length} clusters, whose data would be mixed: ${listed.join(', ')}`,
    fix: t`choose one: set ${setting} in homeostat.yaml, or give scan, init or replay --selector ${selectorText({ [label]: example })}`,
  };
}
