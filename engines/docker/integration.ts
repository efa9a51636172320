import { z } from 'zod';
import type { Integration } from '../../agent/integration.ts';
import { looksSetting } from '../../config/looks.ts';
import { durationMsSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { dockerActions } from './actions.ts';
import { memoryKillType } from './memory-kills.ts';
import { selectedDockerSocket } from './selected-socket.ts';
import { swarmConditionTypes } from './swarm-conditions.ts';

const defaultSocket = '/var/run/docker.sock';

const settings = z.object({
  socketPath: z.string().min(1).default(defaultSocket).describe('socket of the Docker Engine'),
  label: z
    .string()
    .min(1)
    .optional()
    .describe('label that selects the containers of the cluster; default `homeostat.cluster=<cluster.id>`'),
  looks: looksSetting,
  scrapeWorkers: z
    .boolean()
    .optional()
    .describe(
      'whether a container with the label `homeostat.role=worker` and no `homeostat.metrics-port` is asked for `/metrics` at port 8080; default true',
    ),
  shutdownGrace: durationMsSchema
    .optional()
    .describe(
      'how long a container is left alone after its stop signal, unless its own stop time-out is longer; default 10m',
    ),
  rollback: z
    .boolean()
    .optional()
    .describe('whether a rollback or an undo may recreate stateless containers with their previous image and settings'),
});

/** The `key=value` label that selects the cluster's containers. */
const labelOf = ({ label }: z.output<typeof settings>, clusterId: string): string =>
  label ?? `homeostat.cluster=${clusterId}`;

export const dockerIntegration: Integration<typeof settings> = {
  kind: 'docker',
  means: phrase('containers of one Docker Engine'),
  needs: phrase('a Docker Engine on this machine whose socket the agent may use'),
  settings,
  example: {},
  trust: 'engine',
  keepsSecrets: true,
  owns: ['site', 'zone', 'node', 'workload', 'instance'],
  runbookCommands: async () => (await import('./runbook-commands.ts')).translateDockerCommand,
  actions: dockerActions,
  runsCommands: ['user', 'workdir'],
  conditions: [...swarmConditionTypes, memoryKillType],
  questions: {
    health: {
      means: phrase('its last health check results'),
      about: ['instance'],
      ask: async ({ socketPath }, { name }, { signal }, t) =>
        (await import('./queries.ts')).recentHealthChecks(socketPath, name, signal, t),
    },
    logs: {
      means: phrase('its most recent log lines'),
      about: ['instance'],
      ask: async ({ socketPath }, { name }, { signal }) =>
        (await import('./queries.ts')).recentContainerLogs(socketPath, name, signal),
    },
  },
  scanTargets: [
    {
      name: 'compose',
      example: 'PROJECT',
      settings(project, env) {
        const socketPath = selectedDockerSocket(env);
        return {
          ...(socketPath && { socketPath }),
          label: project && `com.docker.compose.project=${project}`,
          rollback: true,
        };
      },
    },
  ],
  findLocal: async (env, workDir) =>
    (await import('./compose-projects.ts')).findComposeProjects(selectedDockerSocket(env) ?? defaultSocket, workDir),
  agentService: async ({ socketPath }, request) =>
    (await import('./agent-service.ts')).composeServiceFor(socketPath, request),
  async scan(given, context) {
    const { scanDocker } = await import('./scan.ts');
    return scanDocker(given.socketPath, labelOf(given, context.clusterId ?? ''), context);
  },
  inspector: ({ socketPath }) => ({
    logs: async ({ name }, ...rest) => (await import('./queries.ts')).containerLogSince(socketPath, name, ...rest),
    exec: async (...request) => (await import('./queries.ts')).execInContainer(socketPath, ...request),
    setup: async ({ name }, ...rest) =>
      (await import('./container-setup.ts')).readContainerSetup(socketPath, name, ...rest),
    program: async ({ name }, signal) =>
      (await import('./container-setup.ts')).readProgramSetup(socketPath, name, signal),
    files: async ({ name }, ...rest) =>
      (await import('./container-setup.ts')).readContainerFiles(socketPath, name, ...rest),
    settings: async ({ name }, signal) => (await import('./queries.ts')).containerSettings(socketPath, name, signal),
  }),
  async check(given, { clusterId, signal }) {
    const { checkDocker } = await import('./check.ts');
    return checkDocker(given.socketPath, labelOf(given, clusterId), signal);
  },
  async open(given, { clusterId, clock, timer, calls, kept: store, changeStore, isStopped, agentPaths }) {
    const [{ dockerCollector }, { dockerActuator }, { ContainerVersionHistory }, { DockerChangeHistory }] =
      await Promise.all([
        import('./docker-collector.ts'),
        import('./docker-actuator.ts'),
        import('./versions.ts'),
        import('./changes/change-history.ts'),
      ]);
    const versions = given.rollback ? new ContainerVersionHistory() : undefined;
    const changes = new DockerChangeHistory(changeStore ?? null, given.rollback === true);
    const shared = { label: labelOf(given, clusterId), address: { socketPath: given.socketPath }, versions, changes };
    const collector = dockerCollector({
      ...shared,
      clock,
      timer,
      calls,
      store,
      isStopped,
      scrapesWorkers: given.scrapeWorkers,
      shutdownGraceMs: given.shutdownGrace,
    });
    const { lastAddressOf, removed, lifecycles, inspections } = collector;
    const readSetup = async (name: string, signal: AbortSignal) =>
      (await import('./container-setup.ts')).readContainerSetup(given.socketPath, name, signal);
    const actuator = dockerActuator({
      ...shared,
      lastAddressOf,
      removed,
      lifecycles,
      inspections,
      agentPaths,
      readSetup,
    });
    return { ok: true, collector, actuator };
  },
};
