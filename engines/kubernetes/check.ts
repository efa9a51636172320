import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { KubeApiError, type KubernetesApi } from '../shared/kube-api.ts';
import { connectToKubernetes, type KubeClusterAccess } from '../shared/kube-connect.ts';
import { hasKubePermission, type ScopedPermission, selfReview } from './access-review.ts';
import { apiGroupOfVersion, kubeCollectionPath, kubeCollections } from './collections.ts';
import { discoverCustomKinds } from './conditions/custom-resources.ts';
import { hasProgressRule } from './conditions/health/stalled.ts';
import {
  createEventPermission,
  execPermission,
  kubeletStatsPermission,
  kubeOperatorPermissions,
  kubePermissionsByAction,
  kubeReadPermissions,
  type RbacRule,
  strimziPermissions,
} from './permissions.ts';
import { checkKnative } from './serverless/check-knative.ts';
import type { KubeUsageOptions } from './usage.ts';

type Watched = Pick<KubeUsageOptions, 'namespaces' | 'kubelets'> & {
  readonly grantedNamespaces?: readonly string[] | undefined;
};

/** Checks that the API server responds, and every RBAC permission that the agent could use. Changes nothing. */
export async function checkKubernetes(
  access: KubeClusterAccess,
  watched: Watched,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  let api: KubernetesApi;
  try {
    api = await connectToKubernetes(access);
  } catch (error) {
    return [
      {
        result: 'FAIL',
        what: 'kubeconfig',
        says: (error as Error).message,
        fix: t`set \`kubeconfig\` to a file that kubectl can use`,
      },
    ];
  }
  try {
    const { gitVersion } = (await api.request({ path: '/version', signal })) as { readonly gitVersion: string };
    const permissions = await permissionFindings(api, watched, signal);
    return [
      { result: 'ok', what: phrase('API server'), says: t`version ${gitVersion} at ${api.server}`, fix: null },
      ...(await missingNamespaceFindings(api, watched, signal)),
      ...permissions,
      ...(await checkKnative(api, signal)),
    ];
  } catch (error) {
    const fix = t`try \`kubectl get --raw /readyz\` with the same kubeconfig`;
    return [{ result: 'FAIL', what: phrase('API server'), says: `${api.server}: ${(error as Error).message}`, fix }];
  }
}

async function missingNamespaceFindings(
  api: KubernetesApi,
  { namespaces }: Watched,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  const check = (name: string) =>
    api.request({ path: kubeCollectionPath('namespaces', null, name), signal }).then(
      () => [],
      (error): IntegrationCheckFinding[] => {
        if (!(error instanceof KubeApiError)) throw error;
        // A missing permission has a finding of its own.
        if (error.status !== 404) return [];
        const says = t`The namespace ${name} does not exist; correct \`namespaces\`.`;
        return [{ result: 'WARN', what: phrase('names'), says, fix: 'kubectl get namespaces' }];
      },
    );
  return (await Promise.all(namespaces.map(check))).flat();
}

const purposes = {
  see: 'rights to see',
  act: 'rights to act',
  revert: phrase('permissions to revert changes'),
  patch: phrase('permissions to patch objects'),
  warm: phrase('permissions to warm up serverless workloads'),
  isolate: phrase('permissions to isolate pods'),
  written: phrase('permissions for written repairs'),
};

/**
 * Separate the optional permissions from the standard ones. Reverts, patches, written repairs, isolating pods and warming up workloads
 * are opt-in.
 */
const {
  'change.revert': toRevert,
  'resource.patch': toPatch,
  'instance.isolate': toIsolate,
  'instance.unisolate': _,
  'workload.keep-warm': toWarm,
  'command.run': toRunCommands,
  'setting.change': toChangeSettings,
  ...toAct
} = kubePermissionsByAction;

/** Who the agent is to the API server, and a test of its permissions. */
async function reviewerOf(api: KubernetesApi, signal: AbortSignal) {
  const has = (permission: ScopedPermission) => hasKubePermission(api, permission, signal);
  // Servers before 1.28 do not support SelfSubjectReview.
  const user = await selfReview<{ userInfo: { username: string } }>(
    api,
    'authentication.k8s.io',
    'SelfSubjectReview',
    signal,
  ).then(
    ({ userInfo }) => userInfo.username,
    () => 'USER',
  );
  return { has, user };
}

export async function checkExecPermission(access: KubeClusterAccess, workloadId: string, signal: AbortSignal) {
  const { has, user } = await reviewerOf(await connectToKubernetes(access), signal);
  const [namespace = ''] = workloadId.split('/');
  const permission = { ...execPermission, namespace };
  if (await has(permission)) return null;
  const says = t`missing: ${formatPermission(permission)}; the chart grants it with execNamespaces: [${namespace}]`;
  return { result: 'FAIL', says, fix: grantCommandOf('homeostat-exec', user, [permission]) } as const;
}

async function permissionFindings(
  api: KubernetesApi,
  { namespaces, kubelets, grantedNamespaces = [] }: Watched,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  const { has, user } = await reviewerOf(api, signal);
  const finding = async (
    purpose: keyof typeof purposes,
    permissions: readonly RbacRule[],
  ): Promise<IntegrationCheckFinding> => {
    const scopesOf = ({ ofCluster }: RbacRule) => {
      // What the owner has withheld on purpose is not missing.
      if (purpose !== 'see' && grantedNamespaces.length > 0) return ofCluster ? [] : grantedNamespaces;
      return ofCluster || namespaces.length === 0 ? [''] : namespaces;
    };
    const scoped = permissions.flatMap((permission) =>
      scopesOf(permission).map((namespace) => ({ ...permission, namespace })),
    );
    const had = await Promise.all(scoped.map(has));
    const missing = scoped.filter((_, index) => !had[index]);
    const what = purposes[purpose];
    if (missing.length === 0) return { result: 'ok', what, says: t`all granted`, fix: null };
    const lacksRequiredReads = purpose === 'see' && missing.some(isNeeded);
    const [names, fix] = [
      [...new Set(missing.map(formatPermission))].join(', '),
      grantCommandOf(`homeostat-${purpose}`, user, missing),
    ];
    if (purpose !== 'see' && purpose !== 'act')
      return { result: 'ok', what, says: t`optional, not granted: ${names}`, fix };
    return { result: lacksRequiredReads ? 'FAIL' : 'WARN', what, says: t`missing: ${names}`, fix };
  };
  const { groups } = (await api.request({ path: '/apis', signal })) as { readonly groups: readonly { name: string }[] };
  const { toSee, overOperators, overServerless } = permissionsForServedGroups(new Set(groups.map(({ name }) => name)));
  return Promise.all([
    finding('see', [
      ...toSee,
      ...(await operatorStatusPermissions(api, namespaces, signal)),
      ...(kubelets === 'direct' ? [kubeletStatsPermission] : []),
    ]),
    finding('act', [...new Set(Object.values(toAct).flat()), createEventPermission, ...overOperators]),
    finding('revert', toRevert),
    ...(overServerless.length > 0 ? [finding('warm', overServerless)] : []),
    finding('isolate', toIsolate),
    finding('patch', toPatch),
    finding('written', [...toRunCommands, ...toChangeSettings]),
  ]);
}

/** Listing the installed kinds whose progress the diagnosis judges. */
async function operatorStatusPermissions(
  api: KubernetesApi,
  namespaces: readonly string[],
  signal: AbortSignal,
): Promise<RbacRule[]> {
  return (await discoverCustomKinds(api, signal))
    .filter((kind) => hasProgressRule(kind) && (kind.namespaced || namespaces.length === 0))
    .map(({ apiVersion, name }) => ({
      group: apiGroupOfVersion(apiVersion),
      resource: name,
      verbs: ['list'],
      why: 'its status',
    }));
}

/** The permissions to check, without those for add-ons (such as Strimzi or KEDA) that are not installed. */
function permissionsForServedGroups(served: ReadonlySet<string>) {
  const hasStrimzi = served.has('core.strimzi.io');
  return {
    toSee: kubeReadPermissions.filter(({ group }) => served.has(group) || !/strimzi|keda|knative/.test(group)),
    overServerless: toWarm.filter(({ group }) => served.has(group)),
    overOperators: [
      ...kubeOperatorPermissions.filter(({ group }) => served.has(group)),
      ...(hasStrimzi ? strimziPermissions : []),
    ],
  };
}

const isNeeded = ({ group, resource }: RbacRule): boolean =>
  Object.entries(kubeCollections).some(
    ([name, one]) => one.needed && name === resource && apiGroupOfVersion(one.apiVersion) === group,
  );

const formatPermission = ({ verbs, resource, group, namespace }: ScopedPermission): string =>
  `${verbs.join('/')} ${group === 'metrics.k8s.io' ? t`metrics of ` : ''}${resource}${namespace && t` in ${namespace}`}`;

/**
 * Builds a shell command that grants the missing RBAC permissions. It uses `kubectl auth reconcile`, which adds to
 * existing roles.
 */
function grantCommandOf(name: string, user: string, missing: readonly ScopedPermission[]): string {
  const apiGroup = 'rbac.authorization.k8s.io';
  const items = [...Map.groupBy(missing, ({ namespace }) => namespace)].flatMap(([namespace, permissions]) => {
    const kind = namespace === '' ? 'ClusterRole' : 'Role';
    const head = { apiVersion: `${apiGroup}/v1`, metadata: { name, ...(namespace && { namespace }) } };
    const rules = permissions.map(({ group, resource, verbs }) => ({
      apiGroups: [group],
      resources: [resource],
      verbs,
    }));
    const subjects = [{ apiGroup, kind: 'User', name: user }];
    return [
      { ...head, kind, rules },
      { ...head, kind: `${kind}Binding`, roleRef: { apiGroup, kind, name }, subjects },
    ];
  });
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items }).replaceAll("'", '\\u0027');
  return `printf %s '${list}' | kubectl auth reconcile -f -`;
}
