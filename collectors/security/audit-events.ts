import { canonicalAddress } from '../../model/security/address.ts';
import type { ApiRequest } from '../../model/security/event.ts';
import { type Fields, fieldsOf, listOf, stringOf } from './json-fields.ts';
import type { TimedEvent } from './observations.ts';

/* https://kubernetes.io/docs/reference/config-api/apiserver-audit.v1/ */

const kinds: ReadonlyMap<unknown, string> = new Map([
  ['pods', 'Pod'],
  ['deployments', 'Deployment'],
  ['daemonsets', 'DaemonSet'],
  ['statefulsets', 'StatefulSet'],
  ['replicasets', 'ReplicaSet'],
  ['replicationcontrollers', 'ReplicationController'],
  ['jobs', 'Job'],
  ['cronjobs', 'CronJob'],
  ['clusterrolebindings', 'ClusterRoleBinding'],
  ['rolebindings', 'RoleBinding'],
]);
const detailsMax = 20;

/** Null where it is no audit event. One that changes no privilege is a heartbeat. */
export function auditEvent(value: unknown): TimedEvent | null {
  const event = fieldsOf(value);
  const atMs = Date.parse(stringOf(event.stageTimestamp ?? event.requestReceivedTimestamp ?? event.timestamp) ?? '');
  if (typeof event.verb !== 'string' || typeof event.user !== 'object' || Number.isNaN(atMs)) return null;
  return { atMs, event: requestOf(event) ?? { type: 'heartbeat' } };
}

function requestOf(event: Fields): ApiRequest | null {
  const ref = fieldsOf(event.objectRef);
  const kind = kinds.get(ref.resource);
  if (kind === undefined || event.stage === 'RequestReceived' || event.stage === 'Panic') return null;
  if (Number(fieldsOf(event.responseStatus).code ?? 200) >= 300) return null;
  const query = new URLSearchParams(stringOf(event.requestURI, 8_000)?.replace(/^[^?]*/, ''));
  const found = actionOf(event, kind, query);
  if (found === null) return null;
  const nameIn = (body: unknown, key: string) => stringOf(fieldsOf(fieldsOf(body).metadata)[key]);
  const name = stringOf(ref.name) ?? nameIn(event.responseObject, 'name') ?? nameIn(event.requestObject, 'name');
  return {
    type: 'api-request',
    action: found.action,
    id: stringOf(event.auditID) ?? '',
    user: stringOf(fieldsOf(event.user).username) ?? 'system:anonymous',
    address: canonicalAddress(stringOf(listOf(event.sourceIPs).at(-1)) ?? ''),
    object: {
      kind,
      namespace: stringOf(ref.namespace),
      name: name ?? `${nameIn(event.requestObject, 'generateName') ?? ''}*`,
    },
    details: [...new Set(found.details)].slice(0, detailsMax).map((one) => one.slice(0, 300)),
  };
}

function actionOf(event: Fields, kind: string, query: URLSearchParams): Pick<ApiRequest, 'action' | 'details'> | null {
  const { subresource = '', name } = fieldsOf(event.objectRef);
  // An exec ignores `dryRun`.
  if (subresource === 'exec' || subresource === 'attach') return { action: 'exec', details: query.getAll('command') };
  if (!['create', 'update', 'patch'].includes(`${event.verb}`) || query.has('dryRun')) return null;
  if (kind.endsWith('Binding')) {
    const binding = fieldsOf([event.responseObject, event.requestObject].find((body) => fieldsOf(body).roleRef));
    // Without a body, only the binding's own name can tell.
    const role = fieldsOf(binding.roleRef).name;
    const isAdmin = role === undefined ? stringOf(name)?.includes('cluster-admin') : role === 'cluster-admin';
    return isAdmin ? { action: 'admin-binding', details: listOf(binding.subjects).map(userOf) } : null;
  }
  const isSpecChange = kind === 'Pod' ? event.verb === 'create' && subresource === '' : subresource === '';
  if (!isSpecChange && subresource !== 'ephemeralcontainers') return null;
  const details = privilegesIn(event.requestObject ?? (event.verb === 'create' ? event.responseObject : null), 0);
  return details.length === 0 ? null : { action: 'privileged-pod', details };
}

/** As the API server names them when they make a request. */
function userOf(subject: unknown): string {
  const { kind, namespace, name } = fieldsOf(subject);
  return kind === 'ServiceAccount'
    ? `system:serviceaccount:${stringOf(namespace)}:${stringOf(name)}`
    : `${stringOf(name)}`;
}

const hostPaths = /^\/(|etc|root|(var\/)?run(\/.*(docker|containerd|crio)\.sock)?)\/?$/;

/** What lets a container take over its node, at any depth: in a pod, a template or a patch. */
function privilegesIn(value: unknown, depth: number): string[] {
  if (typeof value !== 'object' || value === null || depth > 12) return [];
  const { op, path, value: patched } = fieldsOf(value);
  if (typeof op === 'string' && typeof path === 'string')
    return privilegesIn({ [path.split('/').at(-1)!]: patched }, depth + 1);
  return Object.entries(value).flatMap(([key, inner]) => {
    if (key === 'privileged' || key === 'hostPID') return inner === true ? [key] : [];
    if (key === 'capabilities')
      return listOf(fieldsOf(inner).add).flatMap(
        (one) => stringOf(one)?.match(/^(?:CAP_)?(?:SYS_ADMIN|SYS_MODULE|ALL)$/) ?? [],
      );
    const mounted = key === 'hostPath' ? stringOf(fieldsOf(inner).path) : null;
    if (mounted !== null) return hostPaths.test(mounted) ? [`hostPath ${mounted}`] : [];
    return key === 'metadata' ? [] : privilegesIn(inner, depth + 1);
  });
}
