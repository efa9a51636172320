import { hash } from 'node:crypto';
import type { Labels } from '../trace.ts';
import { type Curve, type Dice, day, integral, latest, length } from './curves.ts';
import type { Resource, Usage } from './shapes.ts';

export interface Subject extends Required<Usage> {
  /** Of the host, claim or container. */
  readonly name: string;
  readonly service: string;
  readonly address: string;
  /** Draws the sizes, and so starts from the same seed for each replica. */
  readonly dice: Dice;
}

/** A series, whose value is NaN while it does not exist. */
export type Exported = readonly [name: string, labels: Labels, unit: number, value: Curve];

const mib = 2 ** 20;
const gib = 2 ** 30;
export const cadvisor = { job: 'cadvisor', instance: '10.20.0.1:8080' };
export const kubelet = { job: 'kubelet', instance: '10.20.0.2:10250', node: 'worker-1' };

function fileSystem({ name, address, dice, share }: Subject, resource: Resource): Exported[] {
  const target = { job: 'node', instance: `${address}:9100` };
  const labels = { ...target, device: '/dev/sdb1', fstype: 'ext4', mountpoint: '/data' };
  const size = 20 * gib * 2 ** dice.whole(0, 6);
  const files = size / 16384;
  const floor = dice.between(0.03, 0.3);
  // The resource that is not under test moves a little with the one that is.
  const other: Curve = (minute) => floor + 0.03 * share(minute);
  const [bytes, inodes] = resource === 'inodes' ? [other, share] : [share, other];
  return [
    ['up', target, 1, () => 1],
    ['node_uname_info', { ...target, nodename: name }, 1, () => 1],
    ['node_filesystem_size_bytes', labels, mib, () => size],
    // ext4 reserves 5 % for root.
    ['node_filesystem_avail_bytes', labels, mib, (minute) => 0.95 * size * (1 - bytes(minute))],
    ['node_filesystem_files', labels, 1, () => files],
    ['node_filesystem_files_free', labels, 1, (minute) => files * (1 - inodes(minute))],
  ];
}

function claim({ name, dice, share }: Subject): Exported[] {
  const labels = { ...kubelet, namespace: 'shop', persistentvolumeclaim: name };
  const size = 10 * gib * 2 ** dice.whole(0, 6);
  return [
    ['kubelet_volume_stats_capacity_bytes', labels, mib, () => size],
    ['kubelet_volume_stats_used_bytes', labels, mib, (minute) => size * share(minute)],
    ['kubelet_volume_stats_available_bytes', labels, mib, (minute) => size * (1 - share(minute))],
  ];
}

function database({ service, address, dice, share, load }: Subject): Exported[] {
  const target = { job: service, instance: `${address}:9187` };
  const labels = { ...target, datname: 'app' };
  const [max, reserved] = [100 * dice.whole(1, 6), 3];
  const open: Curve = (minute) => Math.floor((max - reserved) * share(minute));
  const active: Curve = (minute) => Math.min(open(minute), Math.round(0.03 * max * load(minute)));
  return [
    ['up', target, 1, () => 1],
    ['pg_up', target, 1, () => 1],
    ['pg_settings_max_connections', target, 1, () => max],
    ['pg_settings_superuser_reserved_connections', target, 1, () => reserved],
    ['pg_stat_activity_count', { ...labels, state: 'active' }, 1, active],
    ['pg_stat_activity_count', { ...labels, state: 'idle' }, 1, (minute) => open(minute) - active(minute)],
    ['pg_stat_database_xact_commit', labels, 1, integral((minute) => 20 * max * load(minute))],
  ];
}

/** cAdvisor's series, which are new for each start of the container. */
function containers(
  { name, service, dice, deploys, cache }: Subject,
  starts: readonly number[],
  used: Curve,
): Exported[] {
  const limit = 512 * mib * 2 ** dice.whole(0, 5);
  return starts.flatMap((start, index): Exported[] => {
    const id = `/docker/${hash('sha256', `${name} ${start}`)}`;
    const image = `${service}:1.${deploys.filter((at) => at <= start).length}`;
    const labels = { ...cadvisor, id, name, image, container_label_com_docker_compose_service: service };
    const end = starts[index + 1] ?? length;
    const running =
      (value: Curve): Curve =>
      (minute) =>
        minute >= start && minute < end ? value(minute) : Number.NaN;
    return [
      ['container_memory_working_set_bytes', labels, 4096, running((minute) => limit * (used(minute) + cache(minute)))],
      ['container_memory_rss', labels, 4096, running((minute) => 0.98 * limit * used(minute))],
      ['container_spec_memory_limit_bytes', labels, mib, running(() => limit)],
      ['container_start_time_seconds', labels, 1, running(() => 60 * start)],
    ];
  });
}

function service(subject: Subject, resource: Resource): Exported[] {
  const { address, dice, share, load, deploys, restarts } = subject;
  const target = { job: subject.service, instance: `${address}:8000` };
  const starts = [...new Set([-2 * day, ...deploys, ...restarts])].sort((a, b) => a - b);
  const [perMinute, maxDescriptors, floor] = [
    dice.between(300, 9000),
    1024 * 4 ** dice.whole(0, 4),
    dice.between(0.2, 0.5),
  ];
  const served = integral((minute) => perMinute * load(minute));
  const series: Exported[] = [
    ...containers(subject, starts, resource === 'memory' ? share : (minute) => floor + 0.04 * share(minute)),
    ['up', target, 1, () => 1],
    ['http_requests_total', { ...target, code: '200' }, 1, (minute) => served(minute) - served(latest(starts, minute))],
  ];
  if (resource === 'memory') return series;
  return [
    ...series,
    ['process_open_fds', target, 1, (minute) => maxDescriptors * share(minute)],
    ['process_max_fds', target, 1, () => maxDescriptors],
    ['process_start_time_seconds', target, 1, (minute) => 60 * latest(starts, minute)],
  ];
}

/** The series that the usual exporter of a resource would report. */
export const exporters: Readonly<Record<Resource, (subject: Subject, resource: Resource) => Exported[]>> = {
  disk: fileSystem,
  inodes: fileSystem,
  pvc: claim,
  memory: service,
  descriptors: service,
  connections: database,
};
