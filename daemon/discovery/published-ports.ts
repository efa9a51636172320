import { instancesWithProfiles } from '../../agent/monitor/match-members.ts';
import { parseAccessLine } from '../../model/logs/access-line.ts';
import type { LogLine } from '../../model/observation.ts';
import { isHealthPath, isOtherProtocolPort } from '../../model/telemetry/http-work.ts';
import { lacksHostPort } from '../probes/unbound-ports.ts';
import type { JoinedScans } from './join-scans.ts';
import type { Stack, StackService } from './stack.ts';

export interface PublishedPort {
  readonly service: StackService;
  /** Inside the container. */
  readonly port: number;
  readonly isDynamic: boolean;
  /** No replica holds its host port, so whatever answers there is another program. */
  readonly isUnbound: boolean;
  /** What its clients request most. Log text chose it, so it is never requested without the owner's word. */
  readonly commonPath: string | undefined;
}

/** Stores that no profile describes, by their image or executable. A volume is no sign: many web applications have one. */
const storeProgram =
  /^(mongo(d|s|db)?|mariadbd?|sqlservr|cassandra|scylla|cockroach|clickhouse|couchdb|neo4j|influx(d|db)|elasticsearch|opensearch|etcd|(cp-)?(kafka|zookeeper)|redpanda|nats|minio|pgbouncer|memcached|valkey|keydb|dragonfly)(-server)?$/;
/** Without ids, tokens or files. */
const plainPath = /^(\/([a-z][a-z_-]{0,23}|v\d)){0,4}\/?$/;
const requestsMin = 3;

/** The published ports that may speak HTTP. Nothing is sent to find them. */
export function publishedPortsOf({ monitor, logs }: JoinedScans, { services }: Stack): PublishedPort[] {
  const byWorkload = Map.groupBy(instancesWithProfiles(monitor), ({ instance }) => instance.workloadId);
  return services.flatMap((service) => {
    const replicas = byWorkload.get(service.id) ?? [];
    const bindings = replicas.flatMap(({ profile }) => profile.published);
    const isStore =
      service.programs.some(({ holdsData }) => holdsData) ||
      replicas.some(({ profile }) => profile.programs.some((name) => storeProgram.test(name)));
    if (bindings.length === 0 || (isStore && !isExporter(service))) return [];
    const commonPath = commonPathIn(
      logs.filter(({ entity }) => replicas.some(({ instance }) => instance.id === entity.id)),
    );
    return [...Map.groupBy(bindings, ({ containerPort }) => containerPort)].flatMap(([port, own]) =>
      port === undefined ||
      isOtherProtocolPort(port) ||
      own.some((outer) => !outer.isDynamic && isOtherProtocolPort(outer.port))
        ? []
        : {
            service,
            port,
            isDynamic: own.some(({ isDynamic }) => isDynamic),
            isUnbound: lacksHostPort(monitor, service.id, port),
            commonPath,
          },
    );
  });
}

export const isExporter = ({ id }: StackService): boolean => /exporter$/.test(id);

function commonPathIn(lines: readonly LogLine[]): string | undefined {
  const paths = lines.flatMap(({ text }) => {
    const { method, path, status } = parseAccessLine(text) ?? {};
    return method === 'GET' && status === 200 && path && plainPath.test(path) && !isHealthPath(path) ? path : [];
  });
  const [most = []] = [...Map.groupBy(paths, (path) => path).values()].sort((a, b) => b.length - a.length);
  return most.length >= requestsMin ? most[0] : undefined;
}
