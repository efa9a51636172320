import { describe, expect, test } from 'vitest';
import { pageTemplates } from '../../../cli/commands/playbook/page-templates.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../faulty-cluster.ts';

const web = shopWorkload('web');
const missingConfig = (more: Partial<Condition> = {}) => testCondition('missing-config', web, more);
const started = (options = {}) => Object.assign(new FaultyCluster(options), { hasReceiver: true }).run(10);
const isPage = (text: string) => text.includes('homeostat ack');

describe('a cause that has no repair', () => {
  test('pages once, after it has lasted a minute, and without a plan', () => {
    const faulty = started().report(missingConfig());
    expect(faulty.run(50).pages).toEqual([]);
    expect(faulty.run(20).pages.filter(isPage)).toHaveLength(1);
    expect(faulty.restart().run(200).pages).toHaveLength(1);
    expect(faulty.records.filter(({ type }) => type === 'plan')).toEqual([]);
  });

  test('is raised once also where no receiver takes the page', () => {
    expect(new FaultyCluster().run(10).report(missingConfig()).run(100).pages).toHaveLength(1);
  });

  test('is a notice if its type declares a SEV4', () => {
    const faulty = started().report(missingConfig({ severity: 4 }));
    expect(faulty.run(200).sent).toMatchObject([{ kind: 'notice', severity: 4 }]);
    expect(faulty.incidents()).toMatchObject([{ severity: 4 }]);
  });

  test('is not even that if it is advice', () => {
    expect(
      started()
        .report(missingConfig({ severity: 4, advisory: true }))
        .run(200).pages,
    ).toEqual([]);
  });

  test('makes a SEV4 a SEV3 if it is a fault of the infrastructure', () => {
    const faulty = started().report(testCondition('clock-skew', { kind: 'node', id: 'node-1' }, { severity: 4 }));
    expect(faulty.run(120).sent).toMatchObject([{ severity: 3, rung: 1 }]);
    expect(faulty.incidents()).toMatchObject([{ severity: 3 }]);
  });

  test('does not page for each return, until a pause is over', () => {
    const faulty = started();
    const pagesAfter = (pauseS: number) => faulty.report().run(pauseS).report(missingConfig()).run(80).pages.length;
    expect([pagesAfter(0), pagesAfter(200), pagesAfter(700)]).toEqual([1, 1, 2]);
  });

  test.each([
    ['paused', { rollout: 'paused' }, 1],
    ['without an earlier version', { rollout: 'stuck', previousVersion: null }, 1],
    ['done', {}, 0],
  ] as const)('of a bad rollout that is %s sends %j', (_, workload, pages) => {
    const faulty = started({ playbooks: [] });
    faulty.workloads = { [web.id]: workload };
    expect(faulty.report(testCondition('bad-deploy', web, { severity: 3 })).run(80).pages).toHaveLength(pages);
  });

  test('pages only once if a playbook of the owner’s pages for it', () => {
    const faulty = started({ playbooks: pageTemplates() }).report(missingConfig()).run(200);
    expect([faulty.pages.length, faulty.sent]).toEqual([1, []]);
  });
});
