import type Docker from 'dockerode';
import type { LocalSearch } from '../../agent/integration.ts';
import { t } from '../../model/messages/language.ts';
import { createLazyDockerClient, dockerErrorMessage } from './client.ts';
import { dockerComposeLabels } from './container.ts';

const searchTimeoutMs = 10_000;
const prometheusPort = 9090;

async function containersByProject(docker: Docker, abortSignal: AbortSignal) {
  const { project } = dockerComposeLabels;
  const listed = await docker.listContainers({ all: true, filters: { label: [project] }, abortSignal });
  return [...Map.groupBy(listed, ({ Labels }) => Labels[project] ?? '')]
    .filter(([name]) => /^[\w.-]+$/.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

export async function composeProjects(docker: Docker, signal: AbortSignal): Promise<string[]> {
  return (await containersByProject(docker, signal)).map(([name]) => name);
}

/** The Compose projects of an engine, each with the Prometheus server that it publishes. */
export async function findComposeProjects(socketPath: string, workDir: string): Promise<LocalSearch> {
  if (socketPath.includes('://'))
    return { whyNone: t`DOCKER_HOST or the Docker context names a remote engine; run Homeostat on that machine` };
  try {
    const docker = await createLazyDockerClient({ socketPath })();
    const projects = await containersByProject(docker, AbortSignal.timeout(searchTimeoutMs));
    const stacks = projects.map(([compose, containers]) => {
      const running = containers.filter(({ State }) => State === 'running');
      const [prometheus] = running.flatMap(prometheusUrlsOf).sort();
      return {
        title: t`Compose project ${compose}, ${running.length} of ${containers.length} containers running`,
        sources: { compose, ...(prometheus && { prometheus }) },
        isOfWorkDir: containers.some(({ Labels }) => Labels[`${dockerComposeLabels.project}.working_dir`] === workDir),
      };
    });
    return stacks.length > 0 ? { stacks } : { whyNone: t`No Compose project at ${socketPath}.` };
  } catch (error) {
    return {
      whyNone: t`Cannot list Compose projects (${dockerErrorMessage(error)}). DOCKER_HOST selects another socket.`,
    };
  }
}

function prometheusUrlsOf({ Image, Command, Ports }: Docker.ContainerInfo): string[] {
  // An exporter's image or program only begins with the name.
  if (![Image, Command.split(' ')[0] ?? ''].some((name) => /(^|\/)prometheus([:@][^/]*)?$/.test(name))) return [];
  const port = Number(/--web\.listen-address[= ]\S*:(\d+)/.exec(Command)?.[1] ?? prometheusPort);
  return (Ports ?? [])
    .filter(({ PrivatePort, PublicPort, Type }) => PrivatePort === port && PublicPort && Type === 'tcp')
    .map(({ IP, PublicPort }) => `http://${hostOf(IP)}:${PublicPort}`);
}

function hostOf(boundAddress: string | undefined): string {
  if (!boundAddress || boundAddress === '0.0.0.0') return '127.0.0.1';
  if (boundAddress === '::') return '[::1]';
  return boundAddress.includes(':') ? `[${boundAddress}]` : boundAddress;
}
