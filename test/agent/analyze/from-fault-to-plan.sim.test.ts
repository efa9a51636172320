import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import {
  createIncidentRegistry,
  openIncidentsWithDiagnoses,
  updateIncidents,
} from '../../../agent/analyze/incidents/incidents.ts';
import { activeSignals, analyze } from '../../../agent/analyze/run-detectors.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { proposePlans } from '../../../agent/plan/playbooks/bind-playbook.ts';
import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import { findPlaybookFiles } from '../../../config/playbook-files.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import type { Incident } from '../../../model/incident.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { simActuator, simIntegrationCapabilities } from '../../../sim/adapters/actuator.ts';
import { simCollector } from '../../../sim/adapters/collector.ts';
import { parseScenario } from '../../../sim/scenario.ts';
import { createSimWorld } from '../../../sim/world.ts';

const playbookRoot = join(import.meta.dirname, '../../../playbooks');
const playbooks = findPlaybookFiles(playbookRoot).map((file) => {
  const parsed = parsePlaybook(readFileSync(file, 'utf8'), file, declaredCauseIds(builtInIntegrations));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.playbook;
});

const faultAtMs = 180_000;

/** Monitors a small simulated cluster in virtual time and takes no action. Faults begin after three minutes. */
function watch(faults: string, minutes: number, preset = 'stream-small', seed = 11) {
  const text = `version: 1
name: watched
duration: ${minutes}m
cluster: { preset: ${preset} }
load: { pattern: steady, peak: 1.1 }
${faults === '' ? '' : `faults:\n${faults}`}
expect: { causes: [] }
`;
  const parsed = parseScenario(text, 'watched.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const world = createSimWorld({ scenario: parsed.scenario, seed });
  const monitor = createMonitor({
    clusterId: world.clusterId,
    integrations: [simIntegrationCapabilities(simActuator(world))],
  });
  const analysis = createAnalysis();
  const registry = createIncidentRegistry();
  const incidents: Incident[] = [];
  const signals: Signal[] = [];
  let batch: Observation[] = [];
  simCollector(world).start(
    (observations) => batch.push(...observations),
    () => {},
  );
  let nowMs = world.startMs;
  while (nowMs < world.endMs) {
    nowMs += 1_000;
    world.runUntilMs(nowMs);
    ingestObservations(monitor, nowMs, batch);
    batch = [];
    signals.push(...analyze(analysis, monitor, world.slos, nowMs).changed);
    const opened = new Set(incidents.map((incident) => incident.id)).size;
    const input = { signals: activeSignals(analysis), monitor, nowMs, nextIncidentNumber: opened + 1 };
    incidents.push(...updateIncidents(registry, input).incidents);
  }
  const open = openIncidentsWithDiagnoses(registry).map(({ incident, diagnosis }) => ({
    incident,
    diagnosis,
    drafts:
      diagnosis === null
        ? []
        : proposePlans({
            incident,
            diagnosis,
            monitor,
            analysis,
            playbooks,
            holds: [],
            atOnce: 3,
            nowMs,
          }).drafts,
  }));
  const sinceFaultMs = (kind: Signal['kind']) => {
    const signal = signals.find((one) => one.kind === kind);
    return signal === undefined ? null : signal.atMs - world.startMs - faultAtMs;
  };
  return { open, incidents, signals, sinceFaultMs };
}

const planOf = (open: ReturnType<typeof watch>['open']) =>
  open.map(({ diagnosis, drafts }) => {
    const [cause] = diagnosis?.causes ?? [];
    const [draft] = drafts;
    return [
      `${cause?.kind} ${cause?.entity.id}`,
      draft?.steps.map(({ action }) => `${action.name} ${action.target.id}`).join(),
    ];
  });

describe('from a fault to a plan, on a small stream cluster', () => {
  test('a crashed worker is detected within two seconds, and the plan restarts it', () => {
    const seen = watch('  - { at: 3m, kind: instance-crash, target: worker-3 }', 4);
    expect(seen.sinceFaultMs('missing')).toBeLessThanOrEqual(2_000);
    expect(planOf(seen.open)).toEqual([['instance-crash worker-3', 'instance.restart worker-3']]);
  });

  test('the plan for a hung worker restarts it', () => {
    const { open } = watch('  - { at: 3m, kind: instance-hang, target: worker-2 }', 4);
    expect(planOf(open)).toEqual([['instance-hang worker-2', 'instance.restart worker-2']]);
  });

  test('the plan for a leaking worker restarts it before it is OOM-killed', () => {
    const { open, signals } = watch('  - { at: 3m, kind: memory-leak, target: worker-5, rate: 25MiB/min }', 7);
    expect(planOf(open)).toEqual([['memory-leak worker-5', 'instance.restart worker-5']]);
    expect(signals.some((signal) => signal.kind === 'killed-for-memory')).toBe(false);
  });

  test("the plan for load above the workers' capacity scales them up", () => {
    const { open } = watch('  - { at: 3m, kind: load-surge, target: orders, factor: 1.9 }', 5);
    expect(planOf(open)).toEqual([['load-surge orders', 'workload.scale worker']]);
  });

  test('a slow node is cordoned', () => {
    const { open } = watch('  - { at: 3m, kind: slow-node, target: node-4, factor: 4 }', 5);
    expect(planOf(open)[0]).toEqual(['slow-node node-4', 'node.cordon node-4']);
  });

  test('two independent faults are two incidents, each with its own plan', () => {
    const { open } = watch(
      '  - { at: 3m, kind: instance-crash, target: worker-1 }\n  - { at: 3m, kind: clock-skew, target: node-5 }',
      5,
    );
    expect(
      open.map(({ diagnosis }) => `${diagnosis?.causes[0]?.kind} ${diagnosis?.causes[0]?.entity.id}`).sort(),
    ).toEqual(['clock-skew node-5', 'instance-crash worker-1']);
  });

  test('the loss of a zone is one incident, however many signals it raises', () => {
    const { open, signals } = watch('  - { at: 3m, kind: zone-loss, target: zone-b }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0]?.kind)).toEqual(['zone-loss']);
    expect(signals.length).toBeGreaterThan(3);
  });

  test('a node that returns with its processes still running is diagnosed as a partition, not a crash', () => {
    const { open } = watch('  - { at: 3m, kind: partition, target: node-2, lasts: 110s }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'partition', entity: { kind: 'node', id: 'node-2' } },
    ]);
  });

  test('a zone that returns with its processes still running is diagnosed as a partition, not a zone loss', () => {
    const { open } = watch('  - { at: 3m, kind: partition, target: zone-b, lasts: 110s }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'partition', entity: { kind: 'zone', id: 'zone-b' } },
    ]);
  });

  test('instances found stopped in a recovered zone are attributed to the zone loss, not to a crash', () => {
    const { open } = watch('  - { at: 3m, kind: zone-loss, target: zone-b, lasts: 90s }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'zone-loss', entity: { kind: 'zone', id: 'zone-b' } },
    ]);
  });

  test("implausible samples are diagnosed as bad telemetry, and are no evidence against the sender's node", () => {
    const { open } = watch('  - { at: 3m, kind: telemetry-lying, target: worker-4, how: factor, factor: 3 }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes.map((cause) => cause.kind))).toEqual([['telemetry-lying']]);
  });

  test('an empty instance list while samples still arrive is diagnosed as lost telemetry, not as crashes', () => {
    const { open } = watch('  - { at: 3m, kind: telemetry-lost, target: stream-small, inventoryLost: 100% }', 4);
    const [only] = open.map(({ diagnosis }) => diagnosis!);
    expect(open).toHaveLength(1);
    expect(only!.causes.map(({ kind, entity }) => `${kind} ${entity.id}`)).toEqual(['telemetry-lost stream-small']);
  });

  test('consumers that crash one after another are diagnosed as a poison message, and no restart is planned', () => {
    const { open } = watch('  - { at: 3m, kind: poison-message, target: orders, kills: true }', 5);
    const causes = open.map(({ diagnosis }) => `${diagnosis?.causes[0]?.kind} ${diagnosis?.causes[0]?.entity.id}`);
    expect(causes).toContain('poison-message orders');
    expect(open.flatMap(({ drafts }) => drafts).map(({ playbook }) => playbook)).not.toContain('restart-dead-instance');
  });

  test('a backlog after an operator scaled down the consumers is attributed to that change', () => {
    const { open } = watch(
      '  - { at: 3m, kind: human-action, target: worker, action: workload.scale, to: 2, by: ivo }',
      5,
    );
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'human-action', entity: { kind: 'workload', id: 'worker' } },
    ]);
  });

  test("two actors that keep overwriting each other's changes are a fault, whatever the load", () => {
    const turns = ['3m, to: 5, by: maria', '200s, to: 7, by: cron', '220s, to: 5, by: maria'];
    const faults = turns.map((turn) => {
      const [at, ...rest] = turn.split(', ');
      return `  - { at: ${at}, kind: human-action, target: worker, action: workload.scale, ${rest.join(', ')} }`;
    });
    const { open, signals } = watch(faults.join('\n'), 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'human-action', entity: { kind: 'workload', id: 'worker' } },
    ]);
    expect(signals.find(({ model }) => model === 'by-turns')!.explanation).toEqual(
      statement('changed-by-turns', { text: ['maria', 'cron'], times: 3, overMs: 600_000 }),
    );
  });

  test('a backlog after an operator drained two nodes at once is attributed to both drains', () => {
    const { open } = watch(
      '  - { at: 3m, kind: human-action, target: node-4, action: node.drain, by: ivo }\n  - { at: 185s, kind: human-action, target: node-5, action: node.drain, by: ivo }',
      4,
    );
    const named = open.flatMap(({ diagnosis }) => diagnosis?.causes ?? []);
    expect(named.map(({ kind, entity }) => `${kind} ${entity.id}`)).toEqual(
      expect.arrayContaining(['human-action node-4', 'human-action node-5']),
    );
  });

  test('packet loss on all nodes of a zone is attributed to the zone', () => {
    const { open } = watch('  - { at: 3m, kind: packet-loss, target: zone-b, ratio: 20% }', 5);
    expect(open.map(({ diagnosis }) => diagnosis?.causes[0])).toMatchObject([
      { kind: 'packet-loss', entity: { kind: 'zone', id: 'zone-b' } },
    ]);
  });

  test('a backlog left by a slow consumer is not diagnosed as a hot key', () => {
    const { open } = watch('  - { at: 3m, kind: slow-node, target: node-6, factor: 4, lasts: 150s }', 6);
    expect(open.flatMap(({ diagnosis }) => diagnosis?.causes ?? []).map(({ kind }) => kind)).not.toContain('hot-key');
  });

  test('messages flushed after a link outage are not diagnosed as a retry storm', () => {
    const { open } = watch('  - { at: 3m, kind: edge-link-loss, target: edge, lasts: 4m }', 8, 'edge');
    const [only] = open.map(({ diagnosis }) => diagnosis!);
    expect(open).toHaveLength(1);
    expect(only!.causes.map(({ kind }) => kind)).not.toContain('retry-storm');
    expect(only!.causes[0]).toMatchObject({ kind: 'edge-link-loss', entity: { kind: 'site', id: 'edge' } });
  });

  test('instances that went down with their node are restarted once the node is back', () => {
    const { open } = watch('  - { at: 3m, kind: node-crash, target: node-2, lasts: 110s }', 5);
    expect(planOf(open)).toEqual([['node-crash node-2', 'instance.restart broker-2,instance.restart worker-5']]);
  });

  test.each([1, 2, 3, 4])(
    'load that grows in steps during a backlog is a load surge, not a retry storm, seed %i',
    (seed) => {
      const steps = `  - { at: 3m, kind: load-surge, target: orders, factor: 1.6 }
  - { at: 5m, kind: load-surge, target: orders, factor: 1.5 }`;
      const { open } = watch(steps, 7, 'stream-small', seed);
      expect(planOf(open)).toEqual([['load-surge orders', 'workload.scale worker']]);
      const causes = open.flatMap(({ diagnosis }) => diagnosis!.causes.map(({ kind }) => kind));
      expect(causes).not.toContain('retry-storm');
    },
  );

  test.each([1, 2, 3, 4])('messages that producers resend are diagnosed as a retry storm, seed %i', (seed) => {
    const storm = '  - { at: 3m, kind: retry-storm, target: orders, burst: 2.4, retries: 1 }';
    const { open } = watch(storm, 6, 'stream-small', seed);
    expect(planOf(open)).toEqual([['retry-storm orders', 'workload.scale worker']]);
    const [cause] = open[0]!.diagnosis!.causes;
    expect(cause!.evidenceFor.map(({ text }) => renderStatement(text))).toContainEqual(
      expect.stringMatching(/^\d+ % .* are retries/),
    );
  });

  test('frozen samples of a worker are diagnosed as a telemetry fault, not as a hung worker', () => {
    const { open } = watch('  - { at: 3m, kind: telemetry-frozen, target: worker-4 }', 6);
    expect(open.map(({ diagnosis }) => diagnosis?.causes.map((cause) => cause.kind))).toEqual([['telemetry-frozen']]);
  });

  test('a run without faults opens no incident', () => {
    const { incidents } = watch('', 10);
    expect(incidents).toEqual([]);
  });
});

describe('from an engine-reported fault to a plan', () => {
  const unplanned = (kind: string, id: string) => ({
    diagnosis: {
      causes: expect.arrayContaining([expect.objectContaining({ kind, entity: expect.objectContaining({ id }) })]),
    },
    drafts: [],
  });

  test('a crash-looping worker is one incident, and no plan restarts it forever', () => {
    const { open, signals } = watch('  - { at: 3m, kind: crash-loop, target: worker-3 }', 8);
    expect(open).toMatchObject([unplanned('crash-loop', 'worker-3')]);
    const signal = signals.find(({ kind }) => kind === 'crash-looping');
    expect(signal!.explanation).toMatchObject({ code: 'starts-again', values: { exits: [{ code: 1 }] } });
  });

  test('the plan for a worker that is OOM-killed after every start raises its resources', () => {
    const { open } = watch('  - { at: 3m, kind: crash-loop, target: worker-3, memory: 1.3 }', 8);
    expect(planOf(open)).toEqual([['crash-loop worker-3', 'workload.set-resources worker']]);
  });

  test('the plan for a version whose processes keep exiting is a rollback', () => {
    const { open } = watch('  - { at: 3m, kind: bad-deploy, target: worker, lives: 2s, errorRatio: 0 }', 8);
    expect(planOf(open)).toEqual([['bad-deploy worker', 'workload.rollback worker']]);
  });

  test('a worker that cannot start is reported with the reason after 30 s', () => {
    const seen = watch('  - { at: 3m, kind: cannot-start, target: worker-3, reason: image }', 6);
    expect(seen.sinceFaultMs('pending')).toBeGreaterThanOrEqual(30_000);
    expect(seen.open).toMatchObject([unplanned('cannot-start', 'worker-3')]);
    const signal = seen.signals.find(({ kind }) => kind === 'pending');
    expect(signal!.explanation).toEqual(statement('not-started', { pending: 'image' }));
  });

  test('a removed instance is named, and the plan restores the replica count', () => {
    const seen = watch('  - { at: 3m, kind: instance-removed, target: worker }', 4);
    expect(planOf(seen.open)).toEqual([['instance-removed worker', 'workload.scale worker']]);
    const signal = seen.signals.find(({ kind }) => kind === 'members-missing');
    expect(signal!.explanation).toEqual(statement('members-exist', { there: 5, desired: 6, gone: ['worker-6'] }));
  });

  test('the plan restarts a failed job, and a late job gets none', () => {
    const failed = watch('  - { at: 3m, kind: job-failed, target: nightly }', 5, 'batch-small');
    expect(planOf(failed.open)).toEqual([['job-failed nightly', 'job.restart nightly']]);
    const late = watch('  - { at: 5m30s, kind: job-late, target: rollup, factor: 20 }', 20, 'batch-small');
    expect(late.open).toMatchObject([unplanned('job-late', 'rollup')]);
  });
});
