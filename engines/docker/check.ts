import type Docker from 'dockerode';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { createLazyDockerClient, dockerErrorMessage, dockerErrorStatus } from './client.ts';
import { composeProjects } from './compose-projects.ts';
import {
  composeServiceOf,
  dockerComposeLabels,
  homeostatContainerLabels as ownLabels,
  swarmTaskLabel,
} from './container.ts';
import { swarmFindings } from './swarm.ts';

/** No container has this name, so a request to start it tests write access without changing anything. */
const probeContainerName = 'homeostat-doctor-asks-who-may-act';

/** Checks read and write access to a Docker Engine, and that the cluster's containers exist. */
export async function checkDocker(
  socketPath: string,
  label: string,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  const docker = await createLazyDockerClient({ socketPath })();
  try {
    const { Version, ApiVersion } = await versionOf(docker, signal);
    const listed = await docker.listContainers({ all: true, filters: { label: [label] }, abortSignal: signal });
    const mayAct = await docker
      .getContainer(probeContainerName)
      .start({ abortSignal: signal })
      .catch(dockerErrorStatus);
    const tasks = listed.filter(({ Labels }) => swarmTaskLabel in Labels).length;
    const swarm = await swarmFindings(docker, label, tasks, signal);
    const projects = listed.length === 0 ? await composeProjects(docker, signal) : [];
    return [
      {
        result: 'ok',
        what: phrase('engine'),
        says: t`version ${Version}, API ${ApiVersion}, at ${socketPath}`,
        fix: null,
      },
      // Do not warn about missing containers on a Swarm manager, which may run no tasks itself.
      ...(listed.length === 0 && swarm.length > 0 ? [] : [containersFinding(listed.length, label, projects)]),
      ...undeclaredFindings(listed.filter(({ Labels }) => !(swarmTaskLabel in Labels))),
      ...lifecycleFindings(listed),
      ...swarm,
      mayAct === 404
        ? { result: 'ok', what: 'rights', says: t`read and write access`, fix: null }
        : {
            result: 'WARN',
            what: 'rights',
            says: t`read-only access`,
            fix: t`allow this user to send POST requests to the Docker socket`,
          },
    ];
  } catch (error) {
    return [{ result: 'FAIL', what: phrase('engine'), says: dockerErrorMessage(error), fix: suggestedFix(error) }];
  }
}

/** Reads Docker's version. The cast is needed because the client library's types omit the abort signal option. */
function versionOf(docker: Docker, signal: AbortSignal): Promise<Docker.DockerVersion> {
  const ask = docker.version.bind(docker) as (options: object) => Promise<Docker.DockerVersion>;
  return ask({ abortSignal: signal });
}

function containersFinding(count: number, label: string, projects: readonly string[]): IntegrationCheckFinding {
  if (count > 0) return { result: 'ok', what: phrase('containers'), says: t`${count} with ${label}`, fix: null };
  const labels = projects.map((name) => `${dockerComposeLabels.project}=${name}`).join(', ');
  const fix = labels
    ? t`start the cluster, or set \`label\` to that of a Compose project: ${labels}`
    : t`start the cluster, or set \`label\` to one that its containers carry`;
  return { result: 'WARN', what: phrase('containers'), says: t`no container has the label ${label}`, fix };
}

/**
 * Warns about workloads that declare no desired replica count. Without that count, the agent cannot notice a removed
 * container.
 */
function undeclaredFindings(listed: readonly Docker.ContainerInfo[]): IntegrationCheckFinding[] {
  const workloads = Map.groupBy(
    listed.filter(({ Labels }) => Labels[dockerComposeLabels.oneOff] !== 'True'),
    ({ Id, Labels }) => Labels[ownLabels.workload] ?? Id,
  );
  const undeclared = [...workloads].filter(
    ([, own]) => !own.some(({ Labels }) => ownLabels.desired in Labels || composeServiceOf(Labels) !== null),
  );
  if (undeclared.length === 0) return [];
  const says = t`no desired replica count is declared for ${undeclared.map(([id]) => id).join(', ')}`;
  const fix = t`label the containers ${ownLabels.desired}=COUNT, or a removed container goes unnoticed`;
  return [{ result: 'WARN', what: phrase('declared'), says, fix }];
}

function lifecycleFindings(listed: readonly Docker.ContainerInfo[]): IntegrationCheckFinding[] {
  const about = { result: 'WARN', what: phrase('containers') } as const;
  return listed.flatMap(
    ({ Names, Labels: { [ownLabels.lifecycle]: value = 'service' } }): IntegrationCheckFinding[] => {
      if (value === 'service' || value === 'one-shot') return [];
      const says = t`${Names[0]?.slice(1)} has the unknown value ${value} in ${ownLabels.lifecycle}`;
      return [{ ...about, says, fix: t`set the label to service or one-shot` }];
    },
  );
}

function suggestedFix(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  if (code === 'EACCES') return t`add this user to the group that owns the socket, usually \`docker\``;
  return t`start the Docker Engine, or set \`socketPath\` to its socket`;
}
