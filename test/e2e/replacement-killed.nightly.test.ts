import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { canRun } from '../servers/availability.ts';
import { createSite, startAgent } from './fixture/agent.ts';
import { homeostatIn } from './fixture/approving-owner.ts';
import { until } from './fixture/until.ts';
import { ComposeProject, idleService, startEngineWithImages } from './replacement/compose-project.ts';
import { passOn, startFaultyProxy } from './replacement/faulty-proxy.ts';

const program = ['cli/main.ts', 'run'];

describe.runIf(canRun('dockerd', 'compose'))('the whole agent', { retry: 0, timeout: 900_000 }, () => {
  test('finishes an approved undo of two replicas although it is killed three times', async () => {
    const engine = await startEngineWithImages();
    onTestFinished(engine.stop, 120_000);
    const project = new ComposeProject(engine, 'shop');
    const web = { ...idleService, network_mode: 'none', scale: 2, secrets: ['copied'], volumes: ['/kept'] };
    await project.up({ web: { ...web, environment: { MODE: 1 } } });
    const fatal = [/^POST .*\/create/, /^POST .*\/stop/, /^POST .*rename.*old/];
    const proxy = await startFaultyProxy(engine.socketPath, join(project.folder, 'proxy.sock'), (call) => {
      if (!fatal[0]?.test(call.line)) return passOn(call);
      fatal.shift();
      return call.send().then(agent.kill);
    });
    onTestFinished(proxy.close);
    const docker = { kind: 'docker', socketPath: proxy.socketPath, label: project.label, rollback: true };
    const site = await createSite({ id: 'shop', subnet: '', container: String }, undefined, (config) =>
      Object.assign(config, { slos: [], integrations: [docker] }),
    );
    const folder = join(site.config, '..');
    writeFileSync(join(folder, 'policy.yaml'), startingPolicyText('ask', 'shop', 'UTC'));
    let agent = await startAgent(site, { program });
    onTestFinished(() => agent.stop(), 60_000);
    await agent.untilReady(180_000);
    await project.up({ web: { ...web, environment: { MODE: 2 } } });
    for (const replica of [1, 2]) await project.shell('web', `echo row-${replica} >/kept/row`, replica);

    const listed = async () => /CS-\w+/.exec(await homeostatIn(folder, 'change', 'ls'));
    const [setId] = await until('the deploy is recorded', 120_000, listed);
    const proposed = await homeostatIn(folder, 'change', 'undo', setId);
    const { id, planHash } = await until(
      'it asks',
      30_000,
      () => site.records('approval')[0] ?? null,
      () => proposed,
    );
    await homeostatIn(folder, 'approve', id, '--confirm', id, '--plan', planHash);
    for (let deaths = 0; deaths < 3; deaths += 1) {
      await agent.untilDead(180_000);
      agent = await startAgent(site, { program });
    }

    const outcome = await site.untilRecord('outcome', 300_000, ({ decisionId }) => decisionId === id);
    expect(outcome, JSON.stringify(outcome)).toMatchObject({ result: 'succeeded' });
    expect(await project.containers()).toEqual(['shop-web-1 running', 'shop-web-2 running']);
    for (const replica of [1, 2])
      expect(await project.shell('web', 'echo $MODE $(cat /kept/row /run/secrets/copied)', replica)).toBe(
        `1 row-${replica} made-up`,
      );
    expect(new Set(site.records('action').map(({ spec }) => spec.name))).toEqual(new Set(['change.revert']));
    const beganAtMs = site.records('action')[0]?.atMs ?? 0;
    expect(
      site.records('control').filter(({ event, atMs }) => event === 'person-change-seen' && atMs > beganAtMs),
    ).toEqual([]);
  });
});
