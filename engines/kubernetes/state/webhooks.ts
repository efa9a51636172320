import type { SyncedKubeObjects } from '../cluster-cache.ts';
import { firstValueAtFieldPath } from '../conditions/field-paths.ts';
import { admissionWebhookResources } from '../conditions/routes.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import { isConditionTrue, type KubeLabelSelector, type Pod } from '../objects.ts';

interface Webhook {
  readonly name: string;
  readonly failurePolicy?: string;
  readonly clientConfig?: { readonly service?: { readonly namespace: string; readonly name: string } };
  readonly rules?: readonly Partial<Record<'apiGroups' | 'operations' | 'resources', readonly string[]>>[];
  readonly namespaceSelector?: KubeLabelSelector;
  readonly objectSelector?: KubeLabelSelector;
}

/** Finds a webhook that must admit a pod's replacement, and that no other ready pod serves. */
export function unservedWebhookFinder(cluster: SyncedKubeObjects): (pod: Pod) => string | undefined {
  const gates = admissionWebhookResources
    .flatMap((name) => cluster.all(name))
    .flatMap((configuration) => firstValueAtFieldPath<Webhook[]>(configuration, 'webhooks') ?? [])
    .filter(gatesNewPods)
    .map((webhook) => ({ ...webhook, backends: backendsOf(cluster, webhook) }));
  return ({ metadata: { uid, namespace = '', labels = {} } }) =>
    gates.find(
      ({ backends, namespaceSelector = {}, objectSelector = {} }) =>
        backends?.every(({ metadata }) => metadata.uid === uid) &&
        matchesLabelSelector(objectSelector, labels) &&
        matchesLabelSelector(namespaceSelector, cluster.get('namespaces', namespace)?.metadata.labels ?? {}),
    )?.name;
}

function gatesNewPods({ failurePolicy, rules = [] }: Webhook): boolean {
  const covers = (wanted: string, list: readonly string[] = []) =>
    [wanted, '*', '*/*'].some((item) => list.includes(item));
  return (
    failurePolicy !== 'Ignore' &&
    rules.some(
      (rule) => covers('', rule.apiGroups) && covers('CREATE', rule.operations) && covers('pods', rule.resources),
    )
  );
}

/** The ready pods behind a webhook; undefined if it is served from where the agent does not look. */
function backendsOf(cluster: SyncedKubeObjects, { clientConfig }: Webhook): Pod[] | undefined {
  if (clientConfig?.service === undefined) return undefined;
  const { namespace, name } = clientConfig.service;
  if (!cluster.isSynced('services', namespace) || !cluster.isSynced('pods', namespace)) return undefined;
  const service = cluster.get('services', `${namespace}/${name}`);
  if (service === undefined) return [];
  const matchLabels = firstValueAtFieldPath<Record<string, string>>(service, 'spec.selector');
  if (matchLabels === undefined) return undefined;
  return cluster
    .all('pods')
    .filter(
      ({ metadata, status }) =>
        metadata.namespace === namespace &&
        isConditionTrue(status.conditions, 'Ready') &&
        matchesLabelSelector({ matchLabels }, metadata.labels ?? {}),
    );
}
