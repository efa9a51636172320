import { describe, expect, test } from 'vitest';
import { learnPlaybookFrom } from '../../../daemon/drafts/decision/learn.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { briefingOf } from '../../../views/briefing.ts';
import { decisionView } from '../../../views/decision.ts';
import { incidentView } from '../../../views/incident.ts';
import { buildSituation } from '../../../views/situation/situation.ts';
import type { TaskStack } from '../../fixtures/task-stack/stack.ts';
import { recordedChange } from '../recorded-change.ts';
import { breakApi, never, nobodyAnswers, offers, restartOf, start } from './moves-fixture.ts';

describe('repairs by hand', () => {
  const restart = (id: string) => (stack: TaskStack) => {
    stack.restart(id);
    stack.events.push({ entity: { kind: 'instance', id }, name: 'instance.restarted', attributes: {} });
  };
  const limit = (limits: object) => (stack: TaskStack) => {
    stack.set('api-1', limits);
    stack.events.push({ entity: { kind: 'instance', id: 'api-1' }, name: 'config.changed', attributes: {} });
  };
  const small = { cpuLimitCores: 1, memoryLimitBytes: 2 ** 28 };

  /** Ends a fault by hand, and lets it return after the stack is as it was. */
  function repeatAfter(repair: (stack: TaskStack) => void, watched = start(nobodyAnswers)) {
    const { stack, kernel } = watched;
    stack.set('api-1', small);
    stack.isApiBroken = true;
    repair(watched.run(180).stack);
    stack.isApiBroken = false;
    watched.run(420);
    stack.set('api-1', small);
    if (stack.instances.has('api-2')) stack.scale('api', 1);
    watched.run(900);
    const sinceMs = kernel.nowMs();
    stack.isApiBroken = true;
    return offers(watched.run(200), sinceMs)[0]!.plan;
  }

  test.each([
    ['a restart of a caller', restart('nginx-1'), { name: 'instance.restart', target: { id: 'nginx-1' } }],
    ['a deleted pod with no edge', (stack: TaskStack) => stack.restart('tax-1'), { target: { id: 'tax-1' } }],
    ['more replicas', (stack: TaskStack) => stack.scale('api', 2), { name: 'workload.scale', params: { to: 2 } }],
    ['more memory', limit({ memoryLimitBytes: 2 ** 30 }), { params: { memoryBytes: 2 ** 30, cpuCores: null } }],
    ['more CPU', limit({ cpuLimitCores: 3 }), { params: { cpuCores: 3, memoryBytes: null } }],
  ])('%s is the first offer when the symptoms return', (_, repair, action) => {
    expect(repeatAfter(repair)).toMatchObject({
      steps: [{ action }],
      move: { source: 'operator', learntFrom: 'INC-0001' },
    });
  });

  test.each([
    ['a fault that ends by itself', () => {}],
    ['a new release', (stack: TaskStack) => stack.deploy('api', 'v2')],
    ['the restart of a store that serves', restart('db-1')],
  ])('%s is not repeated', (_, repair) => {
    expect(repeatAfter(repair).move?.source).toBe('guess');
  });

  test('of two restarts, that of a workload which shares a volume with the fault is learnt', () => {
    const watched = start(nobodyAnswers);
    const { workloads, instances } = watched.stack;
    for (const id of ['cron', 'blog']) {
      workloads.set(id, { ...workloads.get('tax')!, id });
      instances.set(`${id}-1`, { ...instances.get('tax-1')!, id: `${id}-1`, workloadId: id });
    }
    for (const id of ['api', 'cron']) workloads.set(id, { ...workloads.get(id)!, dataVolumes: ['data'] });
    const repair = (stack: TaskStack) => ['blog-1', 'cron-1'].map((id) => restart(id)(stack));
    expect(repeatAfter(repair, watched)).toMatchObject({ steps: [{ action: { target: { id: 'cron-1' } } }] });
  });

  test('a change that an operator took back is undone first when it is made again', () => {
    let recordedChanges: RecordedChange[] = [];
    const watched = start({
      ...nobodyAnswers,
      accepts: ['change.revert'],
      tamper: (source, sent) =>
        sent.map((item) =>
          source === 'docker' && item.kind === 'inventory'
            ? { ...item, part: { ...item.part, recordedChanges } }
            : item,
        ),
    });
    const change = (id: string) => {
      const made = recordedChange('tax', { id, setId: id, atMs: watched.kernel.nowMs() });
      recordedChanges = [made, ...recordedChanges];
      watched.stack.isApiBroken = true;
      return { made, plan: offers(watched.run(180), made.atMs)[0]!.plan };
    };
    const first = change('C-1');
    expect(first.plan.move?.source).toBe('guess');
    recordedChanges = [{ ...first.made, ended: { how: 'taken-back', atMs: watched.kernel.nowMs() } }];
    watched.stack.isApiBroken = false;
    watched.run(900);
    expect(change('C-2').plan).toMatchObject({ undoes: [{ id: 'C-2' }], move: { source: 'operator' } });
  });

  test('a start is acknowledged, although no engine says who made it', () => {
    const watched = start(nobodyAnswers);
    const { stack, kernel, shell } = watched;
    const { knowledge, monitor } = shell.agent;
    const sources = () => ({ knowledge, inventory: monitor.inventory, nowMs: kernel.nowMs() });
    const firstStep = () => buildSituation(sources()).steps[0];
    stack.set('worker-1', {
      state: 'stopped',
      ready: false,
      exits: [{ atMs: kernel.nowMs(), reason: 'exited', code: 137 }],
    });
    watched.run(30);
    expect(firstStep()?.needsYou).toBe(true);
    stack.restart('worker-1', 1);
    watched.run(9);
    expect(firstStep()).toMatchObject({ title: 'Already done: worker-1 was started again', needsYou: false });
    watched.run(600);
    const incident = [...knowledge.incidents.values()].at(-1)!;
    expect(incident.resolution).toBe('recovered');
    expect(briefingOf(sources(), incident).rows.at(-1)?.lines).toMatchObject([
      { text: 'Already done: worker-1 was started again' },
    ]);
  });

  test('a fixed release and a restart of the proxy together teach nothing', () => {
    const watched = start(nobodyAnswers);
    watched.stack.deploy('api', 'failing');
    watched.run(120).stack.deploy('api', 'v3');
    watched.run(15).stack.restart('nginx-1');
    expect(watched.run(400).summary().incidents).toEqual(['recovered']);
    expect(watched.shell.agent.knowledge.repairs).toEqual([]);
  });

  test('an unconnected pod that was replaced 200 s before the recovery is not its cure', () => {
    const watched = start(nobodyAnswers);
    const { workloads, instances, frozen } = watched.stack;
    workloads.set('blog', { ...workloads.get('tax')!, id: 'blog' });
    instances.set('blog-1', { ...instances.get('tax-1')!, id: 'blog-1', workloadId: 'blog' });
    frozen.add('redis');
    watched.run(120).stack.restart('blog-1');
    watched.run(200).stack.frozen.clear();
    expect(watched.run(400).summary().incidents).not.toContain('open');
    expect(watched.shell.agent.knowledge.repairs).toEqual([]);
  });

  test.each([
    ['a bystander', 'nginx-1', 0],
    ['the culprit', 'api-1', 1],
  ])('a stop and a later start of %s (%s) teach %i repairs', (_, id, count) => {
    const watched = start(nobodyAnswers);
    breakApi(watched, restartOf(id));
    const exits = [{ atMs: watched.run(180).kernel.nowMs(), reason: 'exited', code: 0 }] as const;
    watched.stack.set(id, { state: 'stopped', ready: false, stoppedBy: 'operator', exits });
    restart(id)(watched.run(20).stack);
    expect(watched.run(400).shell.agent.knowledge.repairs).toHaveLength(count);
  });

  test('one sighting ranks below the rollback of a diagnosed release', () => {
    const watched = start(nobodyAnswers);
    breakApi(watched, restartOf('nginx-1'));
    restart('nginx-1')(watched.run(180).stack);
    const { repairs } = watched.run(900).shell.agent.knowledge;
    Object.assign(repairs[0]!, { causes: ['bad-deploy api'] });
    const sinceMs = watched.kernel.nowMs();
    watched.stack.deploy('api', 'failing');
    expect(offers(watched.run(200), sinceMs).map(({ plan }) => plan.playbook)).toEqual(['rollback-bad-deploy']);
    const { options } = [...watched.shell.agent.knowledge.options.values()].at(-1)!;
    expect(options[1]).toMatchObject({ steps: [{ action: { target: { id: 'nginx-1' } } }], droppedBecause: null });
  });

  test('a learnt repair stays on offer when the leading cause gets another name', () => {
    const watched = start(nobodyAnswers);
    const { decisionId, incidentId } = repeatAfter(restart('nginx-1'), watched);
    const { diagnoses } = watched.shell.agent.knowledge;
    const diagnosis = diagnoses.get(incidentId)!;
    diagnoses.set(incidentId, { ...diagnosis, causes: [{ ...diagnosis.causes[0]!, kind: 'errors-logged' as never }] });
    expect(offers(watched.run(15)).at(-1)).toMatchObject({ id: decisionId, approval: { state: 'requested' } });
    expect(diagnoses.get(incidentId)?.causes[0]?.kind).toBe('errors-logged');
  });

  test('other symptoms do not bring it back', () => {
    const watched = start(nobodyAnswers);
    breakApi(watched, restartOf('nginx-1'));
    restart('nginx-1')(watched.run(180).stack);
    const sinceMs = watched.run(900).kernel.nowMs();
    watched.stack.taxMs = 6_000;
    expect(watched.shell.agent.knowledge.repairs).toHaveLength(1);
    expect(offers(watched.run(400), sinceMs).map(({ plan }) => plan.move?.source)).toEqual(['guess']);
  });

  test('after three successes the playbook is offered, it still asks, and a failure cancels it', () => {
    const watched = start({ approvesAfterMs: 120_000 });
    const returns = (isCured: Parameters<typeof breakApi>[1]) => {
      // A fault that is back within 30 min is a relapse, and no success.
      const sinceMs = watched.run(1_700).kernel.nowMs();
      breakApi(watched, isCured);
      return offers(watched.run(600), sinceMs)[0]!;
    };
    breakApi(watched, restartOf('tax-1'));
    restart('tax-1')(watched.run(150).stack);
    const [, third] = [1, 2].map(() => returns(restartOf('tax-1')));
    expect(renderStatement(third!.plan.summary)).not.toContain('homeostat keep');
    const fourth = returns(restartOf('api-1'));
    expect(renderStatement(fourth.plan.summary)).toContain(`homeostat keep ${third!.id}`);
    const { knowledge } = watched.shell.agent;
    const incident = incidentView(knowledge, third!.plan.incidentId, watched.kernel.nowMs())!;
    const adopted = learnPlaybookFrom(
      { decision: decisionView(knowledge, third!.id)!, incident, inventory: null },
      null,
      [],
    );
    expect(adopted).toMatchObject({ files: { 'playbook.yaml': expect.stringContaining('name: tax') } });
    expect(fourth.outcome?.result).toMatch(/failed|inconclusive/);
    expect(returns(never).plan.move?.source).toBe('guess');
  });
});
