import type { X509Certificate } from 'node:crypto';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { profiledIn } from '../../agent/monitor/match-members.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import type { Profile } from '../../config/profile.ts';
import type { InstanceProfile } from '../../model/cluster/membership.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import type { Instance } from '../../model/inventory.ts';
import type { SampleObservation } from '../../model/observation.ts';
import type { Measurement } from '../../model/prediction/limit.ts';
import { resourceKinds } from '../../model/prediction/resource.ts';
import { gapsOfPermissions, type SamplingGap } from '../../model/prediction/unwatched.ts';
import { hourMs, minuteMs, secondMs } from '../../model/time.ts';
import {
  type CertificatePlaces,
  certificateIn,
  certificatePlacesOf,
  expiriesOf,
  servedCertificate,
} from './certificates.ts';
import { findLimits, limitRulesFor } from './find-limits.ts';
import type { SamplingPorts } from './ports.ts';
import { readSettings } from './read-settings.ts';
import type { Setting } from './settings.ts';

/** What has been read of one workload that has a running container. */
export interface KnownWorkload {
  readonly id: string;
  readonly source: string;
  instanceIds: readonly string[];
  programs: readonly string[];
  /** The replica that started last, which has the newest settings. */
  newest: { readonly instance: Instance; readonly profile: InstanceProfile };
  /** Null until they have been read. They are kept in memory only. */
  settings: readonly Setting[] | null;
  hasReadFiles: boolean;
  described: ReadonlySet<string>;
  /** What the last reading depended on, and how many have been made since that changed. */
  read: { readonly state: string; readonly atMs: number; readonly count: number };
  certificates: { readonly atMs: number; readonly expiries: readonly Measurement[]; readonly hasFailed: boolean };
  expiriesSentAtMs: number;
  sentGaps: readonly SamplingGap[] | null;
}

/** A program may write its configuration in its first minute, so the second reading comes soon. */
const rereadMs = { changed: 30 * secondMs, second: 2 * minuteMs, later: hourMs };
const certificateMs = { expiring: 2 * minuteMs, failed: 10 * minuteMs, usual: hourMs, repeated: 5 * minuteMs };
const readsPerRound = 2;

/** Reads the settings and the certificates of each workload from one of its replicas, and says what is not sampled. */
export class WorkloadReader {
  readonly workloads = new Map<string, KnownWorkload>();
  readonly #ports: SamplingPorts;
  readonly #gapsOf: (instanceId: string) => readonly SamplingGap[];
  #profiles: readonly Profile[] = [];

  /** @param gapsOf what the samples of an instance have lacked */
  constructor(ports: SamplingPorts, gapsOf: (instanceId: string) => readonly SamplingGap[]) {
    this.#ports = ports;
    this.#gapsOf = gapsOf;
  }

  /** Reads a few workloads that are due. It never throws. */
  async readDue(monitor: Monitor, profiles: readonly Profile[]): Promise<void> {
    const nowMs = this.#ports.clock.nowMs();
    this.#follow(monitor);
    const hasNewProfiles = !hasSameItems(profiles, this.#profiles);
    this.#profiles = profiles;
    const changes = new Map<string, string>();
    for (const { id, workloadIds } of monitor.inventory?.recordedChanges ?? [])
      for (const workloadId of workloadIds) changes.getOrInsert(workloadId, id);
    const stateOf = ({ id, newest: { instance } }: KnownWorkload) => `${changes.get(id)} ${instance.startedAtMs}`;
    const all = [...this.workloads.values()];
    const due = all
      .filter((one) => {
        const { state, atMs, count } = one.read;
        const waitMs = state !== stateOf(one) ? rereadMs.changed : count < 2 ? rereadMs.second : rereadMs.later;
        return Math.abs(nowMs - atMs) >= waitMs;
      })
      .sort((a, b) => a.read.atMs - b.read.atMs);
    for (const workload of due.slice(0, readsPerRound))
      if (this.#ports.acting()) await this.#read(monitor, workload, stateOf(workload));
    const expiring = all.filter((one) => one.read.count > 0 && areCertificatesDue(one, nowMs));
    for (const workload of expiring.slice(0, readsPerRound))
      if (this.#ports.acting()) await this.#readCertificates(monitor, workload);
    for (const workload of all) {
      if (hasNewProfiles) this.#sendLimits(monitor, workload);
      this.#sendGaps(monitor, workload);
      this.#sendExpiries(workload);
    }
  }

  #follow({ parts }: Monitor): void {
    const present = new Set<string>();
    for (const source of this.#ports.sources) {
      const running = profiledIn(parts.get(source)?.part ?? {}).filter(({ instance }) => instance.state === 'running');
      for (const [id, replicas] of Map.groupBy(running, ({ instance }) => instance.workloadId)) {
        const newest = replicas.reduce((a, b) =>
          (b.instance.startedAtMs ?? 0) > (a.instance.startedAtMs ?? 0) ? b : a,
        );
        const now = {
          newest,
          programs: newest.profile.programs,
          instanceIds: replicas.map(({ instance }) => instance.id),
        };
        Object.assign(
          this.workloads.getOrInsertComputed(id, () => ({ ...unread, ...now, id, source })),
          now,
        );
        present.add(id);
      }
    }
    for (const id of this.workloads.keys()) if (!present.has(id)) this.workloads.delete(id);
  }

  async #read(monitor: Monitor, workload: KnownWorkload, state: string): Promise<void> {
    const { id: workloadId, source, programs, newest, read } = workload;
    workload.read = { state, atMs: this.#ports.clock.nowMs(), count: state === read.state ? read.count + 1 : 1 };
    const access = this.#ports.accessOf(monitor, source, newest.instance.id);
    if (access === undefined) return;
    const target = this.#ports.targetOf(monitor, newest.instance.id);
    const rules = limitRulesFor(this.#profiles, { workloadId, programs });
    // After a failure the last settings stay, and without any, the kernel's limits apply.
    const found = await readSettings({ ...access, target }, rules).catch(() => null);
    if (found === null) return;
    Object.assign(workload, found);
    if (workload.read.count <= 2) workload.certificates = { ...workload.certificates, atMs: -Infinity };
    this.#sendLimits(monitor, workload);
  }

  #sendLimits({ inventory }: Monitor, workload: KnownWorkload): void {
    const { id: workloadId, programs, settings, hasReadFiles, newest } = workload;
    if (settings === null || inventory === null) return;
    const cores = indexInventory(inventory).nodes.get(newest.instance.nodeId ?? '')?.cpuCores ?? 1;
    const rules = limitRulesFor(this.#profiles, { workloadId, programs });
    const { limits, described } = findLimits(rules, { settings, hasReadFiles, cores });
    workload.described = described;
    this.#send(workload, { limits });
  }

  async #readCertificates(monitor: Monitor, workload: KnownWorkload): Promise<void> {
    const { source, newest } = workload;
    const { ports, paths } = placesOf(workload);
    const found: (readonly [string, X509Certificate])[] = [];
    const [address] = this.#ports.allowedIn(source).includes('certificates') ? newest.profile.addresses : [];
    for (const port of ports) {
      const served = address && this.#ports.acting() ? await servedCertificate(address, port) : null;
      if (served) found.push([`port ${port}`, served]);
    }
    const readFiles = paths.length > 0 ? this.#ports.accessOf(monitor, source, newest.instance.id)?.files : undefined;
    for (const file of (await readFiles?.(paths).catch(() => [])) ?? []) {
      const certificate = certificateIn(file);
      if (certificate) found.push([file.path, certificate]);
    }
    const hasFailed = found.length === 0 && ports.length + paths.length > 0;
    // A server that is down still has the certificate that it had.
    const expiries = hasFailed ? workload.certificates.expiries : expiriesOf(found);
    workload.certificates = { atMs: this.#ports.clock.nowMs(), expiries, hasFailed };
    workload.expiriesSentAtMs = -Infinity;
  }

  /** The predictor ends the prediction of what no longer reports. */
  #sendExpiries(workload: KnownWorkload): void {
    const [nowMs, { expiries: measured }] = [this.#ports.clock.nowMs(), workload.certificates];
    if (measured.length === 0 || Math.abs(nowMs - workload.expiriesSentAtMs) < certificateMs.repeated) return;
    workload.expiriesSentAtMs = nowMs;
    this.#send(workload, { measured });
  }

  #sendGaps(monitor: Monitor, workload: KnownWorkload): void {
    const { id, source, newest, certificates, sentGaps } = workload;
    const allowed = this.#ports.allowedIn(source);
    const isPod =
      monitor.inventory !== null && indexInventory(monitor.inventory).workloads.get(id)?.domainId !== undefined;
    const servesTls = certificates.hasFailed && certificates.expiries.length === 0;
    const gaps: SamplingGap[] = [
      ...gapsOfPermissions({ allowed, isPod, usesHostNetwork: newest.profile.usesHostNetwork, servesTls }),
      ...(allowed.length > 0 && !this.#ports.mayExec(monitor, newest.instance.id) ? (['no-exec'] as const) : []),
      ...(servesTls && allowed.includes('certificates') ? (['no-handshake'] as const) : []),
      ...this.#gapsOf(newest.instance.id),
    ];
    if (sentGaps !== null && hasSameItems(gaps, sentGaps)) return;
    workload.sentGaps = gaps;
    this.#send(workload, { gaps });
  }

  #send({ id, source }: KnownWorkload, found: Pick<SampleObservation, 'limits' | 'gaps' | 'measured'>): void {
    const observedAtMs = this.#ports.clock.nowMs();
    this.#ports.emit({ kind: 'sample', source, observedAtMs, entity: { kind: 'workload', id }, ...found });
  }
}

const unread = {
  settings: null,
  hasReadFiles: false,
  described: new Set<string>(),
  read: { state: '', atMs: -Infinity, count: 0 },
  certificates: { atMs: -Infinity, expiries: [], hasFailed: false },
  expiriesSentAtMs: -Infinity,
  sentGaps: null,
};

const placesOf = ({ settings, newest }: KnownWorkload): CertificatePlaces =>
  certificatePlacesOf(settings ?? [], newest.profile.ports);

/** One that is about to expire is read often, so that its warning ends soon after the renewal. */
function areCertificatesDue({ certificates: { atMs, expiries, hasFailed } }: KnownWorkload, nowMs: number): boolean {
  const isExpiring = expiries.some(
    ({ used, limit }) => used - nowMs < resourceKinds.certificate.noticeMs && nowMs > (limit ?? 0),
  );
  const waitMs = isExpiring ? certificateMs.expiring : hasFailed ? certificateMs.failed : certificateMs.usual;
  return Math.abs(nowMs - atMs) >= waitMs;
}
