import { describe, expect, test } from 'vitest';
import { toContainerProfile } from '../../../engines/docker/profile.ts';
import { composeContainer } from '../../engines/docker/container.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { World } from '../../night/world.ts';

/* Signs that forbid an unattended action, although they come before the fault's first signal or name nothing. */

const night = (setup: StackSetup = {}) => new World({ policy: presetPolicy('autonomous@2'), ...setup }, 180);

const actionsOf = ({ watched }: World): string[] =>
  watched.records.flatMap((record) => (record.type === 'action' && record.ok === null ? record.spec.name : []));

const unmetConditions = (world: World): string[] =>
  world.verdicts().flatMap(({ evidence }) => evidence?.conditions.flatMap((one) => (one.holds ? [] : one.name)) ?? []);

describe('a worker that stops finishing jobs, and fails its health check 30 s later', () => {
  function stalled(report: string | undefined): World {
    const world = night();
    world.stack.deaf.add('worker-1');
    world.idle.add('worker-1');
    for (let atS = 0; atS < 150; atS += 3) {
      world.logs.clear();
      if (report && atS > 0 && atS % 24 === 0) world.logs.set('worker-1', report);
      if (atS === 30) world.stack.set('worker-1', { ready: false });
      world.run(3);
    }
    return world;
  }

  test('is left alone if it has reported progress between the two', () => {
    const world = stalled('INFO frame=500 fps=25 size=900kB');
    expect(actionsOf(world)).toEqual([]);
    expect(unmetConditions(world)).toContain('no-long-task');
  });

  test('is restarted if it is silent', () => expect(actionsOf(stalled(undefined))).toContain('instance.restart'));
});

describe.each([
  ['setting', 'change.revert', (world: World) => world.configure('api', 'env.REDIS_URL')],
  ['release', 'workload.rollback', (world: World) => world.release('api')],
])('a new %s, after which all requests fail', (_, undo, change) => {
  function changed(failsBeforeS: number): World {
    // The API's counters are scraped 9 s after this.
    const world = night().run(6);
    world.fail('api', failsBeforeS > 0 ? 1 : 0);
    change(world.run(failsBeforeS));
    world.fail('api');
    return world.run(120);
  }

  test('stays if failures were counted seconds before it', () => {
    const world = changed(12);
    expect(actionsOf(world)).not.toContain(undo);
    expect(unmetConditions(world)).toContain('before-harm');
  });

  test('is undone if they had not', () => expect(actionsOf(changed(0))).toContain(undo));
});

describe('a server that fails its health check, and whose settings name an outside service', () => {
  function logging(text: string): World {
    const Env = ['INTAKE_URL=http://intake.example.com/v1', 'TAX_URL=http://tax:8080'];
    const profile = toContainerProfile(composeContainer('api', { config: { Env } }), []);
    const identities = [{ entity: { kind: 'instance', id: 'api-1' } as const, attributes: {}, profile }];
    const world = night({
      tamper: (source, sent) =>
        sent.map((seen) =>
          source === 'docker' && seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, identities } } : seen,
        ),
    });
    world.freeze('api').logs.set('api-1', text);
    return world.run(120);
  }

  test.each(['ERROR intake.example.com is unavailable', 'ERROR error while sending a batch: status 503, rescheduling'])(
    'is not restarted while it logs `%s`',
    (line) => {
      const world = logging(line);
      expect(actionsOf(world)).toEqual([]);
      expect(unmetConditions(world)).toContain('outside');
    },
  );

  test.each(['ERROR the call to tax timed out', '"POST /orders HTTP/1.1" 503 0'])(
    'is restarted while it logs `%s`',
    (line) => expect(actionsOf(logging(line))).toContain('instance.restart'),
  );
});
