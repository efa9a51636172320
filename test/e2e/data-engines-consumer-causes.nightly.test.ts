import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { canRun } from '../servers/availability.ts';
import { startPager } from '../servers/pager.ts';
import { startPrometheus } from '../servers/prometheus.ts';
import { consumerFaultCauses, consumerFaultProperties } from './data-engines/consumer-faults.ts';
import { startJavaClients } from './data-engines/java-clients.ts';
import { siteWithIntegration, startSingleBroker } from './data-engines/single-broker.ts';
import { type AgentSite, freePort, startAgent } from './fixture/agent.ts';

/** By entity, the leading cause of its newest incident. */
function leadingCauses(site: AgentSite) {
  const diagnoses = new Map(site.records('diagnosis').map((one) => [one.incidentId, one.causes[0]?.kind]));
  const incidents = new Map(site.records('incident').map(({ id, entity }) => [id, entity.id]));
  return Object.fromEntries([...incidents].map(([id, entity]) => [entity, diagnoses.get(id)]));
}

test.runIf(canRun('java', 'prometheus'))(
  'on a real Kafka, each faulty consumer group gets its cause, from the brokers and from Prometheus, and no healthy one an incident',
  async () => {
    const [exporterPort, offsetsPort] = [await freePort(), await freePort()];
    const broker = await startSingleBroker({ properties: consumerFaultProperties, exporterPort });
    onTestFinished(broker.stop, 30_000);
    const clients = await startJavaClients('ConsumerFaults', [broker.address, `${offsetsPort}`]);
    const targets = { jmx: `127.0.0.1:${exporterPort}`, offsets: `127.0.0.1:${offsetsPort}` };
    const prometheus = await startPrometheus(mkdtempSync(join(tmpdir(), 'e2e-groups-')), targets, { interval: '5s' });
    onTestFinished(() => prometheus.kill(), 30_000);
    const pager = await startPager();
    onTestFinished(pager.close);
    const direct = await siteWithIntegration({ kind: 'kafka', brokers: [broker.address], exporterPort });
    const queried = await siteWithIntegration(
      { kind: 'prometheus', url: `http://${prometheus.address}`, every: '5s' },
      { webhookUrl: pager.url },
    );
    // The agent would prevent the loss by extending the topic's retention.
    direct.changePolicy((policy) => {
      policy.mode = 'observe';
      Object.assign(policy, { tests: [] });
    });
    const agents = await Promise.all([direct, queried].map((site) => startAgent(site)));
    for (const agent of agents) onTestFinished(() => agent.stop(), 30_000);
    await Promise.all(agents.map((agent) => agent.untilReady(240_000)));
    clients.begin();
    await clients.untilPrinted('done');

    for (const [index, site] of [direct, queried].entries()) {
      const found = leadingCauses(site);
      const expected = Object.entries(consumerFaultCauses).map(([id, both]) => [id, both[index]]);
      expect.soft(found, site.stateDir).toMatchObject(Object.fromEntries(expected.filter(([, cause]) => cause)));
      expect.soft(Object.keys(found).filter((id) => id.includes('ok-'))).toEqual([]);
    }
    expect.soft(pager.calls.filter((one) => /\bdead\b/.test(one))).not.toEqual([]);
    const conditions = direct
      .records('diagnosis')
      .flatMap((one) => one.causes.flatMap(({ condition }) => condition ?? []));
    const last = (id: string, type: string) => conditions.findLast((one) => one.entity.id === id && one.type === type);
    expect.soft(last('blocked', 'transaction-hanging')?.object.name).toBe('payer');
    expect.soft(last('hung-848', 'consumer-member-hung')?.object.name).toBe('sleeper-hung-848@127.0.0.1');
    expect.soft(last('expired', 'records-expiring')?.field?.path).toBe('retention.ms');
    expect.soft(last('by-size', 'records-expiring')?.field?.path).toBe('retention.bytes');
    expect.soft(last('compacted', 'records-expiring')).toBeUndefined();
    const lost = last('expired', 'records-lost');
    const counted = lost?.loss?.count ?? 0;
    const countedMax = Number(
      /up to ([\d,]+)/.exec(lost ? renderStatement(lost.summary) : '')?.[1]?.replaceAll(',', ''),
    );
    const skipped = Number(/skipped (\d+)/.exec(clients.output())?.[1]);
    console.info(`the consumer skipped ${skipped} records, and the agent counted ${counted} to ${countedMax}`);
    expect(counted).toBeGreaterThan(0);
    expect(counted).toBeLessThanOrEqual(skipped);
    expect(countedMax / skipped).toBeCloseTo(1, 1);
  },
  1_200_000,
);
