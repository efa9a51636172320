import { z } from 'zod';
import type { Integration } from '../../agent/integration.ts';
import { looksSetting } from '../../config/looks.ts';
import { certAndKeyRefinement, outboundSettingsWithTimeout, withResolvedPaths } from '../../config/outbound.ts';
import { configHttpUrlSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { containmentConditionTypes } from '../../model/security/containment.ts';
import { kubeConditionTypes } from './conditions/condition-types.ts';
import { valuesFileName } from './install/values-file.ts';
import { KubePatchTargets } from './patch/patch-targets.ts';
import { kubernetesActions } from './permissions.ts';
import { kubernetesStorePart } from './store-parts.ts';

const repository = z
  .strictObject({
    owns: z
      .array(z.string().min(1))
      .min(1)
      .describe('names of the Argo CD applications or Flux objects that sync from this repository'),
    host: z.enum(['github', 'gitlab']).describe('the Git hosting service'),
    apiUrl: configHttpUrlSchema.optional().describe('API URL of a self-hosted server'),
    project: z
      .string()
      .regex(/^[\w.-]+(\/[\w.-]+)+$/, phrase('is not OWNER/NAME'))
      .describe('`OWNER/NAME`'),
    branch: z.string().min(1).default('main').describe('the branch that is synced to the cluster'),
    path: z
      .string()
      .regex(/^([^./].*[^/])?$/, phrase('is not a folder such as apps/prod'))
      .default('')
      .describe('folder of the manifests of this cluster'),
    tokenFile: z.string().min(1).describe('file with a token that may push branches and open pull requests'),
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement);

const settings = z.object({
  kubeconfig: z
    .string()
    .min(1)
    .optional()
    .describe('kubeconfig file; default `KUBECONFIG`, `~/.kube/config`, or the service account of the agent’s pod'),
  context: z.string().min(1).optional().describe('kubeconfig context; default the current context'),
  namespaces: z
    .array(z.string().min(1))
    .default([])
    .describe('namespaces to watch; default all, which needs cluster-wide RBAC permissions'),
  grantedNamespaces: z
    .array(z.string().min(1))
    .optional()
    .describe(
      'where RBAC grants more than reading, as the chart’s `writeNamespaces` does; looks, `secretVersions` and `doctor` keep to them; default all that are watched',
    ),
  kubelets: z
    .enum(['proxy', 'direct', 'none'])
    .default('proxy')
    .describe('how volume usage is read from kubelets: through the API server proxy, directly, or not at all'),
  looks: looksSetting,
  secretVersions: z
    .boolean()
    .optional()
    .describe(
      'record when a Secret is written, and by whom, from its metadata; needs permission to list and watch Secrets',
    ),
  repositories: z
    .array(repository)
    .default([])
    .describe('Git repositories that receive pull requests for objects managed by Argo CD or Flux'),
});

export const kubernetesIntegration: Integration<typeof settings> = {
  kind: 'kubernetes',
  means: phrase('nodes, pods, workloads and jobs of one Kubernetes cluster'),
  needs: phrase(
    'a kubeconfig or service account that may read the cluster; `homeostat doctor` checks each RBAC permission',
  ),
  settings,
  alone: 'kubeconfig',
  example: { kubeconfig: '~/.kube/config', context: 'prod' },
  trust: 'engine',
  keepsSecrets: true,
  owns: ['site', 'zone', 'node', 'workload', 'instance', 'job'],
  runbookCommands: async () => (await import('./runbook-commands.ts')).translateKubectl,
  actions: kubernetesActions,
  runsCommands: ['container'],
  checkCommands: async (given, workloadId, { pathOf, signal }) =>
    (await import('./check.ts')).checkExecPermission(accessOf(given, pathOf), workloadId, signal),
  conditions: [...kubeConditionTypes, ...containmentConditionTypes],
  // Timings that the twin assumes. A pod takes 3 to 30 s to start, and the kubelet first restarts a crashed container
  // after 10 s.
  shape: { startMs: [3_000, 30_000], restartsAfterMs: 10_000 },
  questions: {
    events: {
      means: phrase('its Kubernetes events'),
      about: ['instance', 'workload', 'node', 'job', 'resource'],
      ask: async (given, subject, { pathOf, signal }) =>
        (await import('./queries.ts')).recentKubeEvents(accessOf(given, pathOf), subject, signal),
    },
    logs: {
      means: phrase('the last log lines of its containers'),
      about: ['instance'],
      ask: async (given, subject, { pathOf, signal }) =>
        (await import('./queries.ts')).recentPodLogs(accessOf(given, pathOf), subject, signal),
    },
  },
  inspector: (given, { pathOf }) => ({
    exec: async (...request) => (await import('./queries.ts')).execInPod(accessOf(given, pathOf), ...request),
    async setup(instance, signal) {
      const { connectToKubernetes } = await import('../shared/kube-connect.ts');
      const api = await connectToKubernetes(accessOf(given, pathOf));
      return (await import('./pod-setup.ts')).readPodSetup(api, instance, signal);
    },
    async program(instance, signal) {
      const { connectToKubernetes } = await import('../shared/kube-connect.ts');
      const api = await connectToKubernetes(accessOf(given, pathOf));
      return (await import('./pod-setup.ts')).readPodProgram(api, instance, signal);
    },
    mayExec: ({ id }) => given.grantedNamespaces?.some((namespace) => id.startsWith(`${namespace}/`)) ?? true,
    logs: async (...request) => (await import('./queries.ts')).podLogsSince(accessOf(given, pathOf), ...request),
  }),
  async check(given, { pathOf, signal }) {
    const { checkKubernetes } = await import('./check.ts');
    const { checkGitRepositories } = await import('./check-repositories.ts');
    const repositories = checkGitRepositories(given.repositories.map((one) => withResolvedPaths(one, pathOf)));
    return [...(await checkKubernetes(accessOf(given, pathOf), given, signal)), ...(await repositories)];
  },
  findLocal: async (env, workDir) => (await import('./find-kubeconfig.ts')).findKubeconfig(env, workDir),
  installedCopy: {
    fileName: valuesFileName,
    update: async (given, request) =>
      (await import('./install/reviewed-values.ts')).reviewedValues(accessOf(given, request.pathOf), request),
  },
  async scan(given, context) {
    const { scanKubernetes } = await import('./scan.ts');
    return scanKubernetes(accessOf(given, context.pathOf), given.namespaces, context);
  },
  async open({ namespaces, kubelets, repositories, secretVersions, ...given }, context) {
    const { clock, timer, pathOf, kept: store, statusCauses = [], logCauses = [] } = context;
    const [
      { kubernetesCollector },
      { kubernetesActuator },
      { connectToKubernetes },
      { PullRequestTracker },
      { KubeRevertCandidates },
    ] = await Promise.all([
      import('./kubernetes-collector.ts'),
      import('./kubernetes-actuator.ts'),
      import('../shared/kube-connect.ts'),
      import('./pull-requests.ts'),
      import('./history/change-list.ts'),
    ]);
    const open = () => connectToKubernetes(accessOf(given, pathOf));
    const resolvedRepositories = repositories.map((one) => withResolvedPaths(one, pathOf));
    const pullRequests = new PullRequestTracker(resolvedRepositories, {
      store: kubernetesStorePart(store, 'pullRequests'),
      clock,
    });
    const { KubeChangeHistory } = await import('./history/change-history.ts');
    const history = new KubeChangeHistory(kubernetesStorePart(store, 'changes'), context.changeStore);
    const reverts = new KubeRevertCandidates(history, clock);
    const { KubeDriftTracker } = await import('./sources/drift-tracker.ts');
    const drifts = new KubeDriftTracker(kubernetesStorePart(store, 'drifts'));
    const collector = kubernetesCollector({
      open,
      drifts,
      reverts,
      patchTargets: new KubePatchTargets(kubernetesStorePart(store, 'patchTargets'), clock),
      statusCauses,
      logCauses,
      pullRequests,
      kubelets,
      namespaces,
      secretVersions,
      grantedNamespaces: given.grantedNamespaces,
      clock,
      timer,
    });
    return {
      ok: true,
      objects: {
        read: async (query, signal) =>
          (await import('./reading/read-objects.ts')).readKubeObjects(await open(), namespaces, query, signal),
        changes: () => history.all(),
      },
      collector,
      actuator: kubernetesActuator({
        open,
        pullRequests,
        reverts,
        drifts,
        podInSlot: collector.podInSlot,
        watch: collector.watch,
        agentPaths: context.agentPaths,
        context: given.context,
      }),
    };
  },
};

function accessOf(
  { kubeconfig, context }: { readonly kubeconfig?: string | undefined; readonly context?: string | undefined },
  pathOf: (written: string) => string,
) {
  return { context, kubeconfig: kubeconfig === undefined ? undefined : pathOf(kubeconfig) };
}
