import { expect, test } from 'vitest';
import { renderForDisplay } from '../../model/messages/render.ts';
import { parseKnowledge, serializeKnowledge } from '../../views/agent-api.ts';
import { approvalsView } from '../../views/approvals.ts';
import { incidentsView } from '../../views/incident.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { playNight } from './bad-night.ts';

test('a worker that crashes during an outage does not displace the approval that ends it', async () => {
  const night = await playNight('crash-without-quorum', 0);
  const requests = () => approvalsView(night.api.knowledge(), night.nowMs());
  // The broker's plan first waits for the restart of another worker, which needs nobody.
  for (let second = 10; second < 40; second++) {
    await night.playTo(second / 60);
    expect(situationOf(night.api).steps.map(({ state }) => state)).not.toContain('blocked');
  }
  await night.playTo(1.5);
  const { id } = requests()[0]!;
  await night.playTo(3);
  const { steps, causes } = situationOf(night.api);
  expect(steps[0]).toMatchObject({ decisionId: id, state: 'approval' });
  expect(causes.map(({ entity }) => entity.id).slice(0, 3)).toEqual(['broker-2', 'broker-1', 'worker-5']);
  for (let minute = 4; minute <= 10; minute++) {
    for (const { id: decisionId, planHash } of requests())
      await night.send({ type: 'answer', decisionId, planHash, answer: 'approve', reason: null });
    await night.playTo(minute);
  }
  expect(night.api.inventory()!.instances.find((one) => one.id === 'worker-5')!.state).toBe('running');
});

test('a worker with an incident of its own does not ask for the same repair again', async () => {
  const night = await playNight('early-crash-without-quorum', 2.2);
  expect(new Set(situationOf(night.api).causes.map(({ incidentId }) => incidentId)).size).toBe(2);
  expect(approvalsView(night.api.knowledge(), night.nowMs())).toHaveLength(1);
});

test('a client of the event stream derives the same titles as the daemon', async () => {
  const night = await playNight('crash-without-quorum', 1.2);
  const own = night.api.knowledge();
  const streamed = parseKnowledge(JSON.stringify(renderForDisplay(JSON.parse(serializeKnowledge(own)))));
  const titles = (knowledge: typeof own) => incidentsView(knowledge, night.nowMs()).map(({ headline }) => headline);
  expect(titles(streamed)).toEqual(titles(own));
});

test('a lost quorum stays the headline after its incident is accepted', async () => {
  const night = await playNight('crash-without-quorum', 1.2);
  const { incidentId } = situationOf(night.api).causes[0]!;
  expect(await night.send({ type: 'accept', incidentId, why: 'test' })).toMatchObject({ ok: true });
  const { level, impacts } = situationOf(night.api);
  expect([level, impacts[0]?.kind]).toEqual(['critical', 'writes-rejected']);
});
