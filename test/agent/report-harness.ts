import { join } from 'node:path';
import { type AgentOptions, createAgentState } from '../../agent/agent-state.ts';
import type { CoreInput, CoreRequest } from '../../agent/core.ts';
import { step } from '../../agent/loop.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { ExternalAlert, ExternalSilence } from '../../model/alerts/external-alert.ts';
import type { Incident } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { ExternalReport, Observation, TrustLevel } from '../../model/observation.ts';
import type { AgentRecord } from '../../model/record.ts';
import { incidentView } from '../../views/incident.ts';
import { noonMs, testCluster } from './guard/fixture.ts';

const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
if (!files.ok) throw new Error(JSON.stringify(files.problems));
const { policy } = files.files;

/** Runs the loop on a cluster whose engine has no actions, and lets tests send alerts, changes and other reports. */
export class ReportHarness {
  nowMs: number;
  inventory: Inventory = testCluster();
  readonly records: AgentRecord[] = [];
  readonly requests: string[] = [];
  readonly sent: CoreRequest[] = [];
  readonly agent;

  constructor(beganAtMs = noonMs, more: Partial<AgentOptions> = {}) {
    this.nowMs = beganAtMs;
    const options: AgentOptions = {
      clusterId: 'c',
      slos: [],
      playbooks: [],
      integrations: [
        { name: 'engine', trust: 'engine', owns: ['instance', 'workload', 'node'], actions: [] },
        { name: 'alertmanager', trust: 'queried', owns: [], actions: [] },
      ],
      someoneCanAnswer: true,
      rehearses: false,
      advice: null,
      ...more,
    };
    this.agent = createAgentState(options, policy);
  }

  send(trust: TrustLevel, report: Observation): this {
    this.step([{ type: 'observed', source: report.source, trust, observations: [report] }]);
    return this;
  }

  watch(seconds: number): this {
    for (let second = 0; second < seconds; second += 1) {
      this.nowMs += 1_000;
      const { clusterId: _, version: __, observedAtMs: ___, ...part } = this.inventory;
      const [{ name: source = '', trust = 'engine' } = {}] = this.agent.monitor.integrations;
      const observation = { kind: 'inventory', source, observedAtMs: this.nowMs, part } as const;
      this.step([
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 30_000 } },
        { type: 'observed', source, trust, observations: [observation] },
      ]);
    }
    return this;
  }

  lose(nodeId: string): this {
    const nodes = this.inventory.nodes.map((one) =>
      one.id === nodeId ? { ...one, state: 'not-ready' as const } : one,
    );
    this.inventory = { ...this.inventory, nodes };
    return this;
  }

  step(inputs: readonly CoreInput[]): void {
    const { records, requests } = step(this.agent, this.nowMs, inputs);
    this.records.push(...records);
    this.sent.push(...requests);
    this.requests.push(...requests.map(({ type }) => type));
  }

  incidents(): Incident[] {
    return [...this.agent.knowledge.incidents.values()];
  }

  view(incident = this.incidents()[0]!) {
    return incidentView(this.agent.knowledge, incident.id, this.nowMs)!;
  }

  alerts(alerts: readonly ExternalAlert[], silences: readonly ExternalSilence[] | null = null): ExternalReport {
    return { kind: 'alerts', source: 'alertmanager', observedAtMs: this.nowMs, alerts, silences };
  }

  alert(labels: Record<string, string>, more: Partial<ExternalAlert> = {}): ExternalAlert {
    const fingerprint = JSON.stringify(labels);
    const details = { summary: 'it is down', runbookUrl: 'https://wiki.example/down', query: null };
    return { fingerprint, labels, ...details, startedAtMs: this.nowMs, endedAtMs: null, silencedBy: [], ...more };
  }

  silence(covers: ExternalSilence['covers']): ExternalSilence {
    return { id: 's1', covers, by: 'ann', why: 'moving racks', endsAtMs: this.nowMs + 3_600_000 };
  }
}
