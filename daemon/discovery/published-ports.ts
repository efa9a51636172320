import { proxyAmong, storeAmong } from '../../agent/guard/evidence/stateless.ts';
import { instancesWithProfiles } from '../../agent/monitor/match-members.ts';
import { parseAccessLine } from '../../model/logs/access-line.ts';
import type { LogLine } from '../../model/observation.ts';
import { isHealthPath, isOtherProtocolPort, isPlainReadPath } from '../../model/telemetry/http-work.ts';
import { lacksHostPort } from '../probes/unbound-ports.ts';
import type { JoinedScans } from './join-scans.ts';
import type { Stack, StackService } from './stack.ts';

export interface PublishedPort {
  readonly service: StackService;
  /** The proxy that the service runs, if any. */
  readonly proxy: string | undefined;
  /** Inside the container. */
  readonly port: number;
  readonly isDynamic: boolean;
  /** No replica holds its host port, so whatever answers there is another program. */
  readonly isUnbound: boolean;
  /** What its clients request most, or else what its health check names. It is requested only with the owner's consent. */
  readonly suggestedPath: string | undefined;
  /** What its declared health check requests, if that may show work. The owner has already accepted this request. */
  readonly checkedPath: string | undefined;
}

const requestsMin = 3;

/** The published ports that may speak HTTP. Nothing is sent to find them. */
export function publishedPortsOf({ monitor, logs }: JoinedScans, { services }: Stack): PublishedPort[] {
  const byWorkload = Map.groupBy(instancesWithProfiles(monitor), ({ instance }) => instance.workloadId);
  return services.flatMap((service) => {
    const replicas = byWorkload.get(service.id) ?? [];
    const bindings = replicas.flatMap(({ profile }) => profile.published);
    const profiles = replicas.map(({ profile }) => profile);
    if (bindings.length === 0 || (storeAmong(service.programs, profiles) && !isExporter(service))) return [];
    const pathIn = (id: string) =>
      commonPathIn(logs.filter(({ entity }) => byWorkload.get(id)?.some(({ instance }) => instance.id === entity.id)));
    const proxy = proxyAmong(service.programs, profiles);
    // A proxy that keeps no access log passes on the requests that its backend logs.
    const commonPath = [service.id, ...(proxy ? service.dependsOn : [])].map(pathIn).find(Boolean);
    const checksOf = (port: number) =>
      profiles.flatMap(({ httpCheck: check }) => (check?.port === port && !isHealthPath(check.path) ? check : []));
    return [...Map.groupBy(bindings, ({ containerPort }) => containerPort)].flatMap(([port, own]) =>
      port === undefined ||
      isOtherProtocolPort(port) ||
      own.some((outer) => !outer.isDynamic && isOtherProtocolPort(outer.port))
        ? []
        : {
            service,
            proxy,
            port,
            isDynamic: own.some(({ isDynamic }) => isDynamic),
            isUnbound: lacksHostPort(monitor, service.id, port),
            suggestedPath: commonPath ?? checksOf(port)[0]?.path,
            checkedPath: checksOf(port).find(({ isUncertain }) => !isUncertain)?.path,
          },
    );
  });
}

export const isExporter = ({ id }: StackService): boolean => /exporter$/.test(id);

function commonPathIn(lines: readonly LogLine[]): string | undefined {
  const paths = lines.flatMap(({ text }) => {
    const { method, path, status } = parseAccessLine(text) ?? {};
    return method === 'GET' && status === 200 && path && isPlainReadPath(path) ? path : [];
  });
  const [most = []] = [...Map.groupBy(paths, (path) => path).values()].sort((a, b) => b.length - a.length);
  return most.length >= requestsMin ? most[0] : undefined;
}
