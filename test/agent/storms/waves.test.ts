import { describe, expect, test } from 'vitest';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { approvalParts, unshownTextRefusal } from '../../../chatops/approval-message.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { buildApprovalCard } from '../../../views/approval-card/approval-card.ts';
import { operator, range, StormCluster } from './storm-cluster.ts';

const asking = { extends: 'ask@2' };
const firstReplicas = (numbers: readonly number[]) => numbers.map((n) => `w${n}-1`).sort();
const untilFirstWave = (cluster: StormCluster) => cluster.run(60, () => cluster.actions.length > 0);
const sourcesOf = ({ agent, nowMs }: StormCluster) => ({
  knowledge: agent.knowledge,
  inventory: agent.monitor.inventory,
  nowMs,
});

describe('an unattended repair', () => {
  test('runs in growing waves, and sends one notice and no page', () => {
    const cluster = new StormCluster(30).crash(range(24)).run(180);
    expect(cluster.waveSizes()).toEqual([3, 18, 3]);
    expect(cluster.restartedIds).toEqual(firstReplicas(range(24)));
    expect(cluster.incidents()).toMatchObject([{ state: 'resolved', resolution: 'recovered' }]);
    expect(cluster.sent.map(({ kind, title }) => [kind, renderStatement(title)])).toEqual([
      ['notice', expect.stringContaining('24 of 24')],
    ]);
  });

  test('goes on although one plan of a wave has failed', () => {
    const cluster = untilFirstWave(new StormCluster(16).crash(range(8)));
    cluster.incurable.add(cluster.restartedIds[0]!);
    expect(new Set(cluster.run(70).restartedIds).size).toBe(8);
  });

  test('stops when a wave does not help, pages once, and goes on only after an approval', () => {
    const cluster = untilFirstWave(new StormCluster(16).crash(range(10)));
    for (const id of cluster.restartedIds) cluster.incurable.add(id);
    cluster.run(200);
    expect(new Set(cluster.restartedIds).size).toBe(3);
    expect(cluster.pageCount).toBe(1);
    expect(cluster.pages.find((text) => text.includes('homeostat ack'))).toContain('homeostat approve');
    const card = buildApprovalCard(sourcesOf(cluster), cluster.requests()[0]!.id)!;
    expect(card.rows.find(({ key }) => key === 'warning')!.lines.join()).toContain('has not helped');
    cluster.incurable.clear();
    expect(new Set(cluster.answer().run(120).restartedIds).size).toBe(10);
  });

  test('finds its wave again after a restart of the agent, and asks once about the exits that it did not see', () => {
    const cluster = untilFirstWave(new StormCluster(16).crash(range(10)))
      .run(6)
      .restart()
      .run(10);
    expect(cluster.actions).toHaveLength(3);
    expect(cluster.untilAsked().requests()).toHaveLength(1);
    expect(cluster.answer().run(100).restartedIds).toEqual(firstReplicas(range(10)));
  });

  test('counts as one change, so it fits a small budget and leaves room for another', () => {
    const limits = { changeBudget: { perCluster: '2 per 1h' }, recovery: { setAside: [], keep: ['changeBudget'] } };
    const cluster = new StormCluster(16, { limits }).crash(range(8)).run(150);
    expect(cluster.actions).toHaveLength(8);
    expect(cluster.crash([12]).run(60).crash([13]).run(60).restartedIds).toEqual(firstReplicas([...range(8), 12]));
  });

  test('keeps to the limit on targets that the owner has written', () => {
    const cluster = new StormCluster(16, { limits: { targetsAtOnce: 2 } }).crash(range(6)).run(200);
    expect(Math.max(...cluster.waveSizes())).toBe(2);
    expect(cluster.actions).toHaveLength(6);
    expect(cluster.pageCount).toBe(0);
  });

  test('does not review the plans that wait for a target in every tick, and starts the next as soon as there is room', () => {
    const cluster = untilFirstWave(new StormCluster(16, { limits: { targetsAtOnce: 1 } }).crash(range(6)));
    const { knowledge, planner, executions } = cluster.agent;
    const [first, ...queued] = [...knowledge.decisions.values()].sort((a, b) => b.actions.size - a.actions.size);
    const lastReview = () => planner.byIncident.get(queued.at(-1)!.plan.incidentId)!.pace.reviewedAtMs;
    const reviews = new Set<number>();
    const fromMs = cluster.nowMs;
    cluster.run(60, () => reviews.add(lastReview()) && executions.isOnlyWatching(first!.id));
    expect(reviews.size).toBeLessThan((cluster.nowMs - fromMs) / 2_000);
    expect(cluster.run(2).agent.executions.plans()).toHaveLength(2);
  });
});

describe.each([
  ['unattended', () => new StormCluster(16).crash(range(8))],
  ['approved', () => new StormCluster(16, asking).crash(range(8)).untilAsked().answer()],
])('between the waves of an %s repair', (_, start) => {
  test('STOP ends it', () => {
    const cluster = untilFirstWave(start()).run(6);
    cluster.agent.guard.stop = 'STOP';
    expect(cluster.run(100).actions).toHaveLength(3);
  });

  test('a hold spares its target, and no other', () => {
    const cluster = untilFirstWave(start()).run(6);
    const id = firstReplicas(range(8)).find((one) => !cluster.restartedIds.includes(one))!;
    cluster.order({ type: 'hold', entity: { kind: 'instance', id }, forMs: 3_600_000, why: 'debugging' }).run(100);
    expect(cluster.restartedIds).toEqual(firstReplicas(range(8)).filter((one) => one !== id));
  });

  test('a silence of the storm ends it for every fault', () => {
    const cluster = untilFirstWave(start()).run(6);
    cluster.order({ type: 'silence', incidentId: cluster.incidents()[0]!.id, forMs: 3_600_000, why: 'mine' });
    expect(cluster.run(100).actions).toHaveLength(3);
  });
});

describe('a storm that needs a person', () => {
  test('sends one page, shows every target on one card, and is repaired by one approval', () => {
    const cluster = new StormCluster(30, asking).crash(range(24)).untilAsked();
    const [request, ...others] = cluster.requests();
    expect(others).toEqual([]);
    expect(cluster.pages).toEqual([expect.stringContaining(`--plan ${request!.planHash.slice(0, 12)}`)]);
    const sources = sourcesOf(cluster);
    const { plan } = cluster.agent.knowledge.decisions.get(request!.id)!;
    const shown = [
      buildApprovalCard(sources, request!.id)!.rows.find(({ key }) => key === 'change'),
      approvalParts(sources, plan),
    ];
    for (const text of shown.map((one) => JSON.stringify(one)))
      expect([...new Set(text.match(/w\d+-\d/g))].sort()).toEqual(firstReplicas(range(24)));
    expect(cluster.run(20).actions).toEqual([]);
    expect(cluster.answer().run(180).waveSizes()).toEqual([3, 18, 3]);
    expect(cluster.sent).toHaveLength(1);
    expect(cluster.incidents()).toMatchObject([{ state: 'resolved' }]);
    expect(cluster.agent.knowledge.decisions.get(request!.id)!.outcome?.result).toBe('succeeded');
  });

  test('reviews its faults seldom while it waits for the approver, and at once after the answer', () => {
    const cluster = new StormCluster(30, asking).crash(range(24)).untilAsked().run(120);
    const [planning] = cluster.agent.planner.byIncident.values();
    const reviews = new Set<number>();
    cluster.run(120, () => reviews.add(planning!.pace.reviewedAtMs).size < 0);
    expect(reviews.size).toBeLessThanOrEqual(3);
    expect(cluster.answer().run(6).actions).toHaveLength(3);
  });

  test('is offered at once for services that hang together on one node, which none restarts unattended', () => {
    const hanging = (policy: Record<string, unknown>) => {
      const cluster = new StormCluster(16, policy).set('w', { nodeId: 'node-1' }).run(4);
      for (const n of range(6)) cluster.set(`w${n}-`, { ready: false });
      return cluster.untilAsked();
    };
    expect(hanging(asking).requests()).toHaveLength(1);
    expect(hanging({}).actions).toEqual([]);
  });

  test('says on its page that a limit has stopped it', () => {
    const cluster = new StormCluster(16, asking);
    for (const n of range(6)) cluster.set(`w${n}-1`, { ready: false });
    cluster.untilAsked();
    for (const n of range(10, 6)) cluster.set(`w${n}-1`, { ready: false });
    expect(cluster.run(4).answer().run(300).pages.join()).toContain('The agent may not run this repair');
  });

  test('holds its page for a request that never settles, but for no more than 90 s', () => {
    const cluster = new StormCluster(16, asking).crash(range(8));
    const parts = () => [...cluster.agent.knowledge.decisions.values()].filter(({ approval }) => approval !== null);
    const keepAsking = (seconds: number) =>
      cluster.run(seconds, () => {
        for (const part of parts()) part.approval = { ...part.approval!, requestedAtMs: cluster.nowMs };
        return false;
      });
    cluster.run(30, () => parts().length > 0 && cluster.incidents().length === 1);
    expect(cluster.incidents()).toMatchObject([{ severity: 2 }]);
    expect(keepAsking(76).pageCount).toBe(0);
    expect(keepAsking(16).pageCount).toBe(1);
    expect(cluster.requests()).toEqual([]);
    expect(keepAsking(60).pageCount).toBe(1);
  });

  test('waits longer for faults that are still being planned, so that one request holds them all', () => {
    const cluster = new StormCluster(80, asking);
    cluster.agent.analysis.shed = ['forecasts', 'inspections', 'planning'];
    expect(cluster.crash(range(72)).untilAsked().requests()[0]!.does).toHaveLength(72);
    expect(cluster.run(20).pageCount).toBe(1);
  });

  test('has its approval cover no fault that came after the card', () => {
    const cluster = new StormCluster(16, asking).crash(range(6)).untilAsked();
    const [request] = cluster.requests();
    cluster.crash([10]).run(20).answer('approve', request).run(120);
    expect(cluster.incidents()).toHaveLength(1);
    expect(cluster.restartedIds).toEqual(firstReplicas(range(6)));
    expect(cluster.requests().map(({ does }) => does.length)).toEqual([1]);
  });

  test('replaces an unanswered request with a larger one, and takes no answer to the old one', () => {
    const cluster = new StormCluster(16, asking).crash(range(6)).untilAsked();
    const [old] = cluster.requests();
    cluster.crash([10]).run(80);
    expect(cluster.requests().map(({ does }) => does.length)).toEqual([7]);
    expect(cluster.answer('approve', old).run(20).actions).toEqual([]);
    expect(cluster.answer().run(100).actions).toHaveLength(7);
  });

  test('keeps a request for a minute after each page that names it', () => {
    const escalation = [{ to: 'oncall' }, { to: 'oncall', after: '50s' }];
    const cluster = new StormCluster(16, { ...asking, escalation }).crash(range(6)).untilAsked();
    const sizesAfter = (seconds: number) => cluster.run(seconds).requests()[0]!.does.length;
    expect(cluster.crash([10]).run(120, () => cluster.pageCount === 2).pageCount).toBe(2);
    expect([sizesAfter(50), sizesAfter(14)]).toEqual([6, 7]);
  });

  test('takes no approval with another hash, or from somebody who may not approve', () => {
    const cluster = new StormCluster(16, asking).crash(range(6)).untilAsked();
    const request = cluster.requests()[0]!;
    cluster.answer('approve', { ...request, planHash: '0'.repeat(64) }).answer('approve', request, 'unix:mallory');
    expect(cluster.run(20).actions).toEqual([]);
  });

  test('needs as many approvers as each of its plans', () => {
    const people = { oncall: { users: [operator, 'unix:li'] } };
    const cluster = new StormCluster(16, { ...asking, people, approval: { need: 2 } }).crash(range(6)).untilAsked();
    expect(cluster.answer().run(20).actions).toEqual([]);
    expect(cluster.answer('approve', undefined, 'unix:li').run(100).actions).toHaveLength(6);
  });

  test('runs nothing after a rejection, until its request is offered again and approved', () => {
    const cluster = new StormCluster(16, asking).crash(range(6)).untilAsked().answer('deny').run(40);
    expect([cluster.actions, cluster.requests()]).toEqual([[], []]);
    cluster.order({ type: 'offer-again', id: cluster.incidents()[0]!.id }).untilAsked();
    expect(cluster.answer().run(100).actions).toHaveLength(6);
  });

  test('starts no further wave once the approval is revoked', () => {
    const cluster = new StormCluster(16, asking).crash(range(8)).untilAsked();
    const { id } = cluster.requests()[0]!;
    untilFirstWave(cluster.answer()).order({ type: 'revoke', decisionId: id, reason: null });
    expect(cluster.run(100).actions).toHaveLength(3);
  });

  test('asks again when an approved wave does not help', () => {
    const cluster = untilFirstWave(new StormCluster(16, asking).crash(range(10)).untilAsked().answer());
    for (const id of cluster.restartedIds) cluster.incurable.add(id);
    expect(cluster.run(120).actions).toHaveLength(3);
    expect(cluster.requests()).toHaveLength(1);
    cluster.incurable.clear();
    expect(new Set(cluster.answer().run(120).restartedIds).size).toBe(10);
  });

  test('tells whoever has taken the incident that an approved repair has stopped', () => {
    const cluster = new StormCluster(16, asking).crash(range(10));
    const [page] = cluster.run(120, () => cluster.sent.length > 0).sent;
    const { incidentId } = page!;
    const note = { ...page, title: renderStatement(page!.title), text: cluster.pages[0] };
    const about = { id: 'N-1', kind: 'page', incidentId, raisedAtMs: cluster.nowMs, note, deliveries: [] };
    applyRecordToKnowledge(cluster.agent.knowledge, { type: 'notification', atMs: cluster.nowMs, ...about } as never);
    untilFirstWave(cluster.order({ type: 'own', incidentId: incidentId! }).answer());
    for (const id of cluster.restartedIds) cluster.incurable.add(id);
    const notices = cluster.run(120).sent.filter(({ kind }) => kind === 'notice');
    expect(notices.map(({ title }) => renderStatement(title))).toEqual([
      expect.stringContaining('has stopped and asks again'),
    ]);
  });

  test('keeps its approval while the waves run, but not through a pause', () => {
    const policy = { ...asking, approval: { expires: '2m' }, limits: { targetsAtOnce: 1 } };
    const approved = () => new StormCluster(16, policy).crash(range(6)).untilAsked().answer();
    expect(approved().run(300).actions).toHaveLength(6);
    const paused = untilFirstWave(approved()).order({ type: 'pause', now: false, why: 'wait' }).run(180);
    expect(paused.order({ type: 'resume', why: 'go on' }).run(30).actions).toHaveLength(1);
  });

  test('never runs its request as a plan, and is not approved in a chat that cannot show every target', () => {
    const cluster = new StormCluster(16, asking).crash(range(6)).untilAsked();
    const { plan } = cluster.agent.knowledge.decisions.get(cluster.requests()[0]!.id)!;
    const verdict = evaluatePlan(cluster.agent, plan, 'apply', cluster.nowMs)!;
    expect(verdict.checks).toContainEqual(expect.objectContaining({ name: 'waves', effect: 'deny' }));
    expect(unshownTextRefusal(sourcesOf(cluster), plan)).toBeNull();
    expect(
      unshownTextRefusal(sourcesOf(cluster), { ...plan, steps: range(100).flatMap(() => plan.steps) }),
    ).not.toBeNull();
  });
});

test('an overloaded agent plans for a few faults at a time, and still repairs them all', () => {
  const cluster = new StormCluster(16);
  cluster.agent.analysis.shed = ['forecasts', 'inspections', 'planning'];
  const { decisions } = cluster.agent.knowledge;
  cluster.crash(range(10)).run(20, () => decisions.size > 0);
  expect(decisions.size).toBe(3);
  expect(cluster.run(150).restartedIds).toEqual(firstReplicas(range(10)));
});
