import Docker from 'dockerode';

/** A container of the group, as it was when the watch began. */
export interface Container {
  readonly id: string;
  readonly service: string;
  readonly address: string | undefined;
  readonly variables: Readonly<Record<string, string>>;
  readonly programs: readonly string[];
  /** The host's folders that it may write to. */
  readonly folders: readonly string[];
}

export const docker = new Docker();

export async function listContainers(project: string): Promise<Container[]> {
  const listed = await docker.listContainers({ filters: { label: [`com.docker.compose.project=${project}`] } });
  return Promise.all(
    listed.map(async ({ Id: id, Labels, Mounts, NetworkSettings }) => {
      const container = docker.getContainer(id);
      const [{ Config }, top] = await Promise.all([container.inspect(), container.top({ ps_args: '-o pid,comm -e' })]);
      return {
        id,
        service: Labels['com.docker.compose.service'] ?? id,
        address: Object.values(NetworkSettings.Networks)[0]?.IPAddress,
        variables: Object.fromEntries((Config.Env ?? []).map((line) => line.split(/=(.*)/s))),
        programs: (top.Processes as string[][]).map(([, program = '']) => program),
        folders: Mounts.filter(({ RW }) => RW).map(({ Source }) => Source),
      };
    }),
  );
}
