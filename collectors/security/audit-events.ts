import { canonicalIpAddress } from '../../model/security/address.ts';
import type { ApiRequest } from '../../model/security/event.ts';
import { asBoundedString, asJsonArray, asJsonObject, type JsonFields } from './json-fields.ts';
import type { TimedSecurityEvent } from './observations.ts';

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

/**
 * Parses a Kubernetes audit event; null for any other input. An event that is not security-relevant is returned as a
 * heartbeat, which shows that the audit log is alive.
 */
export function parseAuditEvent(value: unknown): TimedSecurityEvent | null {
  const event = asJsonObject(value);
  const atMs = Date.parse(
    asBoundedString(event.stageTimestamp ?? event.requestReceivedTimestamp ?? event.timestamp) ?? '',
  );
  if (typeof event.verb !== 'string' || typeof event.user !== 'object' || Number.isNaN(atMs)) return null;
  return { atMs, event: requestOf(event) ?? { type: 'heartbeat' } };
}

/** Whether the audit events record the creation of pods, but never with a spec that could show privileges. */
export function auditLacksPodSpecs(values: readonly unknown[]): boolean {
  const created = values.map(asJsonObject).filter(({ verb, objectRef }) => {
    const { resource, subresource } = asJsonObject(objectRef);
    return verb === 'create' && resource === 'pods' && !subresource;
  });
  return created.length > 0 && created.every(({ level }) => level === 'Metadata');
}

function requestOf(event: JsonFields): ApiRequest | null {
  const ref = asJsonObject(event.objectRef);
  const kind = kinds.get(ref.resource);
  if (kind === undefined || event.stage === 'RequestReceived' || event.stage === 'Panic') return null;
  if (Number(asJsonObject(event.responseStatus).code ?? 200) >= 300) return null;
  const query = new URLSearchParams(asBoundedString(event.requestURI, 8_000)?.replace(/^[^?]*/, ''));
  const found = actionOf(event, kind, query);
  if (found === null) return null;
  const nameIn = (body: unknown, key: string) => asBoundedString(asJsonObject(asJsonObject(body).metadata)[key]);
  const name = asBoundedString(ref.name) ?? nameIn(event.responseObject, 'name') ?? nameIn(event.requestObject, 'name');
  const impersonated = asBoundedString(asJsonObject(event.impersonatedUser).username);
  return {
    type: 'api-request',
    action: found.action,
    id: asBoundedString(event.auditID) ?? '',
    user: asBoundedString(asJsonObject(event.user).username) ?? 'system:anonymous',
    ...(impersonated && { impersonated }),
    address: canonicalIpAddress(asBoundedString(asJsonArray(event.sourceIPs).at(-1)) ?? ''),
    object: {
      kind,
      namespace: asBoundedString(ref.namespace),
      name: name ?? `${nameIn(event.requestObject, 'generateName') ?? ''}*`,
    },
    details: [...new Set(found.details)].slice(0, detailsMax).map((one) => one.slice(0, 300)),
  };
}

function actionOf(
  event: JsonFields,
  kind: string,
  query: URLSearchParams,
): Pick<ApiRequest, 'action' | 'details'> | null {
  const { subresource = '', name } = asJsonObject(event.objectRef);
  // Check for exec before `dryRun`, because the API server runs an exec even if `dryRun` is set.
  if (subresource === 'exec' || subresource === 'attach') return { action: 'exec', details: query.getAll('command') };
  if (!['create', 'update', 'patch'].includes(`${event.verb}`) || query.has('dryRun')) return null;
  if (kind.endsWith('Binding')) {
    const binding = asJsonObject(
      [event.responseObject, event.requestObject].find((body) => asJsonObject(body).roleRef),
    );
    // The role is unknown if the audit event has no request or response body. A binding with `cluster-admin` in its
    // name is then assumed to grant that role.
    const role = asJsonObject(binding.roleRef).name;
    const isAdmin = role === undefined ? asBoundedString(name)?.includes('cluster-admin') : role === 'cluster-admin';
    return isAdmin ? { action: 'admin-binding', details: asJsonArray(binding.subjects).map(userOf) } : null;
  }
  const isSpecChange = kind === 'Pod' ? event.verb === 'create' && subresource === '' : subresource === '';
  if (!isSpecChange && subresource !== 'ephemeralcontainers') return null;
  const details = privilegesIn(event.requestObject ?? (event.verb === 'create' ? event.responseObject : null), 0);
  return details.length === 0 ? null : { action: 'privileged-pod', details };
}

/** The user name under which the API server logs an RBAC subject's requests. */
function userOf(subject: unknown): string {
  const { kind, namespace, name } = asJsonObject(subject);
  return kind === 'ServiceAccount'
    ? `system:serviceaccount:${asBoundedString(namespace)}:${asBoundedString(name)}`
    : `${asBoundedString(name)}`;
}

const hostPaths = /^\/(|etc|root|(var\/)?run(\/.*(docker|containerd|crio)\.sock)?)\/?$/;

/** Finds settings that let a container take over its node, at any depth of a pod, template or patch. */
function privilegesIn(value: unknown, depth: number): string[] {
  if (typeof value !== 'object' || value === null || depth > 12) return [];
  const { op, path, value: patched } = asJsonObject(value);
  if (typeof op === 'string' && typeof path === 'string')
    return privilegesIn({ [path.split('/').at(-1)!]: patched }, depth + 1);
  return Object.entries(value).flatMap(([key, inner]) => {
    if (key === 'privileged' || key === 'hostPID') return inner === true ? [key] : [];
    if (key === 'capabilities')
      return asJsonArray(asJsonObject(inner).add).flatMap(
        (one) => asBoundedString(one)?.match(/^(?:CAP_)?(?:SYS_ADMIN|SYS_MODULE|ALL)$/) ?? [],
      );
    const mounted = key === 'hostPath' ? asBoundedString(asJsonObject(inner).path) : null;
    if (mounted !== null) return hostPaths.test(mounted) ? [`hostPath ${mounted}`] : [];
    return key === 'metadata' ? [] : privilegesIn(inner, depth + 1);
  });
}
