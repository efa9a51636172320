import { seededRandom } from '../../../bench/random.ts';
import { idleScript, idleService } from './compose-project.ts';

/** @param n 1 or 2 @param index keeps the service's ports and addresses apart from the others' */
type Option = (n: number, index: number) => object;

export const staticSubnet = '10.184.50';

/** Ordinary options of the Compose specification. Each is absent, or has one of two values. */
const changeable: Readonly<Record<string, Option>> = {
  image: (n) => ({ image: `app:${n + 1}` }),
  command: (n) => ({ command: ['sh', '-c', idleScript, `worker-${n}`] }),
  entrypoint: (n) => ({ entrypoint: ['env', `WRAPPED=${n}`] }),
  variable: (n) => ({ environment: { MODE: `mode ${n}` } }),
  address: (n) => ({ environment: { DB_URL: `postgres://db:543${n}/shop?a=b` } }),
  password: (n) => ({ environment: { DB_PASSWORD: `made-up-${n}` } }),
  label: (n) => ({ labels: { 'traefik.http.services.app.loadbalancer.server.port': `800${n}` } }),
  middleware: (n) => ({ labels: { 'traefik.http.routers.app.middlewares': `login-${n}` } }),
  restart: (n) => ({ restart: n === 1 ? 'unless-stopped' : 'on-failure:3' }),
  healthcheck: (n) => ({ healthcheck: { test: 'true', interval: `${4 + n}s` } }),
  working_dir: (n) => ({ working_dir: n === 1 ? '/tmp' : '/etc' }),
  user: (n) => ({ user: n === 1 ? 'daemon' : 'bin' }),
  group_add: (n) => ({ group_add: [`200${n}`] }),
  hostname: (n) => ({ hostname: `shop-${n}` }),
  domainname: (n) => ({ domainname: `zone-${n}.test` }),
  extra_hosts: (n) => ({ extra_hosts: [`old:127.0.0.${n}`, 'older:127.0.0.9', 'oldest:127.0.0.8'] }),
  dns: (n) => ({ dns: [`127.0.0.${n}`] }),
  dns_search: (n) => ({ dns_search: [`zone-${n}.test`] }),
  ports: (n, index) => ({ ports: [`${20_000 + 2 * index + n}:80`] }),
  expose: (n) => ({ expose: [`900${n}`] }),
  alias: (n) => ({ networks: { default: { aliases: [`api-${n}`] } } }),
  network: (n, index) => ({
    networks: { default: {}, back: { ipv4_address: `${staticSubnet}.${10 + 2 * index + n}` } },
  }),
  volume: (n) => ({ volumes: [`data:/uploads-${n}`] }),
  tmpfs: (n) => ({ tmpfs: [`/scratch:size=${n}m`] }),
  mem_limit: (n) => ({ mem_limit: `${64 * n}m` }),
  mem_reservation: (n) => ({ mem_reservation: `${16 * n}m` }),
  cpus: (n) => ({ cpus: n / 4 }),
  cpu_shares: (n) => ({ cpu_shares: 2_048 * n }),
  pids_limit: (n) => ({ pids_limit: 100 * n }),
  shm_size: (n) => ({ shm_size: `${n}m` }),
  ulimits: (n) => ({ ulimits: { nofile: 500 * n, core: 0 } }),
  sysctls: (n) => ({ sysctls: { 'net.core.somaxconn': 500 * n } }),
  cap_add: (n) => ({ cap_add: [n === 1 ? 'NET_ADMIN' : 'SYS_NICE'] }),
  cap_drop: (n) => ({ cap_drop: [n === 1 ? 'MKNOD' : 'NET_RAW'] }),
  logging: (n) => ({ logging: { options: { 'max-size': `${n}m` } } }),
  stop_signal: (n) => ({ stop_signal: n === 1 ? 'SIGINT' : 'SIGQUIT' }),
  stop_grace_period: (n) => ({ stop_grace_period: `${30 * n}s` }),
  terminal: (n) => ({ tty: true, stdin_open: n === 2 }),
  init: (n) => ({ init: true, oom_score_adj: 100 * n }),
};

/** What a service has in all its versions, or in none. */
const lasting: readonly object[] = [
  { volumes: ['/kept'] },
  { volumes: ['./mounted.txt:/etc/shop/mounted.txt:ro'] },
  { secrets: ['copied'] },
  { secrets: ['mounted'] },
  { configs: [{ source: 'inline', target: '/etc/shop/app.conf', uid: '12', gid: '13', mode: 0o440 }] },
  { security_opt: ['no-new-privileges:true'] },
];

function merge(base: object, more: object): object {
  if (Array.isArray(base)) return base.concat(more);
  const result: Record<string, object> = { ...base };
  for (const [key, value] of Object.entries(more)) result[key] = result[key] ? merge(result[key], value) : value;
  return result;
}

/** A service, its next two versions, and the last of them without the first change. */
export function drawService(seed: number, index: number) {
  const random = seededRandom(Math.imul(seed, 0x9e37_79b1) >>> 1);
  const below = (count: number) => Math.floor(random() * count);
  const names = Object.keys(changeable);
  const start = Object.fromEntries(names.map((name) => [name, random() < 0.3 ? 1 + below(2) : 0]));
  const fixed = lasting.filter(() => random() < 0.5);
  const changeOf = (values: typeof start) => {
    const name = names[below(names.length)] ?? '';
    return { [name]: ((values[name] ?? 0) + 1 + below(2)) % 3 };
  };
  const first = changeOf(start);
  const second = changeOf({ ...start, ...first });
  const serviceOf = (changes: typeof start) => {
    const drawn = Object.entries({ ...start, ...changes }).map(
      ([name, n]) => (n && changeable[name]?.(n, index)) || {},
    );
    return { ...idleService, ...[...fixed, ...drawn].reduce(merge) };
  };
  return {
    name: `s${seed}`,
    changes: `${Object.keys(first)}, then ${Object.keys(second)}`,
    start: serviceOf({}),
    first: serviceOf(first),
    second: serviceOf({ ...first, ...second }),
    corrected: serviceOf(second),
  };
}
