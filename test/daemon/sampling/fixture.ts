import { createResourceState } from '../../../agent/analyze/predict/resources/tracks.ts';
import type { Integration } from '../../../agent/integration.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { limitOf } from '../../../agent/monitor/resources/limit-of.ts';
import { parseConfig } from '../../../config/config.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { configuredIntegrations, declaredIntegrationCapabilities } from '../../../daemon/open-integrations.ts';
import { UsageSampler } from '../../../daemon/sampling/usage-sampler.ts';
import { samplingPortsOf } from '../../../daemon/sampling/with-sampling.ts';
import { WorkloadReader } from '../../../daemon/sampling/workload-reader.ts';
import { dockerIntegration } from '../../../engines/docker/integration.ts';
import type { Instance, InventoryPart, Workload } from '../../../model/inventory.ts';
import type { Observation, SampleObservation } from '../../../model/observation.ts';
import { callBudget } from '../../../net/call-budget.ts';

export interface Container {
  readonly id: string;
  /** The first word names its image. */
  readonly command?: string;
  readonly ports?: readonly number[];
  readonly address?: string;
  /** What the sampling script prints, before its last line. Null if the image has no shell. */
  readonly prints?: (seconds: number) => readonly string[] | null;
}

export const startMs = 1_800_000_000_000;
const workloadIdOf = (id: string) => id.replace(/-\d+$/, '');

function partOf(containers: readonly Container[]): InventoryPart {
  const labels = {};
  const instanceOf = ({ id }: Container) => ({
    ...{ id, name: id, workloadId: workloadIdOf(id), nodeId: 'host', state: 'running', ready: true },
    ...{ startedAtMs: startMs, exits: [], labels, memoryLimitBytes: null },
  });
  const workloadIds = [...new Set(containers.map(({ id }) => workloadIdOf(id)))];
  return {
    instances: containers.map(instanceOf) as unknown as Instance[],
    workloads: workloadIds.map((id) => ({ id, desired: 1, labels })) as unknown as Workload[],
    identities: containers.map(({ id, command = 'app', ports = [], address }, index) => ({
      entity: { kind: 'instance', id },
      attributes: {},
      profile: {
        ...{ memberIds: [], hostNames: [], machine: [], published: [], usesHostNetwork: false, mayKeepData: false },
        ...{ ports, programs: command.split(' ', 1), addresses: [address ?? `10.0.0.${index + 1}`] },
      },
    })),
  };
}

/** The sampler and a monitor, on virtual time, with an engine whose containers print what the test says. */
export function sampledStack(containers: readonly Container[], looks = 'true') {
  const state = { nowMs: startMs, isStopped: false };
  const runs: { id: string; atMs: number; exec: readonly string[] }[] = [];
  const [emitted, reads]: [SampleObservation[], string[]] = [[], []];
  const containerNamed = (name: string) => containers.find(({ id }) => id === name);
  const inspector: Integration['inspector'] = () => ({
    async exec({ id }, { exec }) {
      runs.push({ id, exec, atMs: state.nowMs });
      const lines = (containerNamed(id)?.prints ?? (() => []))((state.nowMs - startMs) / 1_000);
      if (lines === null) return { end: 'missing', why: 'the image has no sh', lines: [], isCut: false };
      return { end: 'exited', code: 0, lines: [...lines, 'end'], isCut: false, cpuMs: 10 };
    },
    async program({ id }) {
      reads.push(id);
      const command = containerNamed(id)?.command ?? 'app';
      return { container: { name: null, image: '', command, user: null, mounts: [], variables: [] }, files: [] };
    },
    files: async () => [],
  });
  const kinds = [{ ...dockerIntegration, inspector }] as unknown as Integration[];
  const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nintegrations: [{ kind: docker, looks: ${looks} }]`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { config } = parsed;
  const integrations = configuredIntegrations(config, kinds).map(declaredIntegrationCapabilities);
  const monitor = createMonitor({ clusterId: 'a', integrations, profiles: builtInProfiles() });
  const agent = { monitor, analysis: { resources: createResourceState() } };
  const ingest = (observation: Observation, trust: 'engine' | 'queried' = 'engine') =>
    ingestObservations(monitor, state.nowMs, [observation], trust);
  ingest({ kind: 'inventory', source: 'docker', observedAtMs: startMs, part: partOf(containers) });
  const clock = { nowMs: () => state.nowMs };
  const time = {
    clock,
    timer: { setAt: () => () => {} },
    calls: callBudget(6_000, clock),
    isStopped: () => state.isStopped,
  };
  const ports = samplingPortsOf({ config, integrations: kinds, acting: () => agent }, time, (sample) => {
    emitted.push(sample);
    ingest(sample);
  });
  const sampler = new UsageSampler(ports);
  const reader = new WorkloadReader(ports, (id) => sampler.gapsOf(id));
  return {
    ...{ state, agent, monitor, reader, runs, reads, emitted, ingest },
    async run(seconds: number, each?: (seconds: number) => void) {
      for (let second = 0; second < seconds; second += 1) {
        each?.((state.nowMs - startMs) / 1_000);
        if (second % 3 === 0) await reader.readDue(monitor, monitor.programs.profiles);
        await sampler.startDue();
        state.nowMs += 1_000;
      }
    },
    limitOf(id: string, metric: string, used: number, given: number | null = null, isQueried = false) {
      return limitOf(monitor, { entity: { kind: 'instance', id }, metric, used, given, isQueried }, startMs);
    },
  };
}
