/* Debian 12 has neither cAdvisor nor the exporter of Memcached. These give their series that have a limit. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Container, docker } from '../containers.ts';

type Values = Record<string, number>;

/** Docker reads the same counters of the cgroup as cAdvisor. */
async function cgroupValues({ id }: Container): Promise<Values> {
  const options = { stream: false, 'one-shot': true } as const;
  const { memory_stats: memory, pids_stats: pids } = await docker.getContainer(id).stats(options);
  return {
    container_memory_working_set_bytes: memory.usage - (memory.stats.total_inactive_file ?? memory.stats.inactive_file),
    container_spec_memory_limit_bytes: memory.limit,
    container_threads: pids?.current ?? 0,
    container_threads_max: pids?.limit ?? 0,
  };
}

async function memcachedValues({ address, programs }: Container): Promise<Values> {
  if (!address || !programs.includes('memcached')) return {};
  const socket = connect({ host: address, port: 11211, signal: AbortSignal.timeout(5_000) });
  socket.write('stats\r\nquit\r\n');
  const answer = await text(socket);
  const stat = (name: string) => Number(new RegExp(`^STAT ${name} (\\d+)`, 'm').exec(answer)?.[1]);
  return {
    memcached_current_bytes: stat('bytes'),
    memcached_limit_bytes: stat('limit_maxbytes'),
    memcached_current_connections: stat('curr_connections'),
    memcached_max_connections: stat('max_connections'),
  };
}

/** A container that is down has no series. */
export async function standInMetrics(container: Container): Promise<string> {
  const parts = await Promise.all([cgroupValues, memcachedValues].map((read) => read(container).catch(() => ({}))));
  return parts
    .flatMap(Object.entries)
    .map(([name, value]) => `${name}{id="${container.id}",service="${container.service}"} ${value}\n`)
    .join('');
}
