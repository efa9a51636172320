import { expect, it } from 'vitest';
import { stopHalfWay } from '../../../chaos/campaign/trouble.ts';
import { runMinutes, worldOf } from '../world-of.ts';
import { OneProcess } from './one-process.ts';

/* What the agent does to its cluster where its own process is the one that is ill. */

it('a process that dies between the stop and the start of a restart comes back, starts the instance and blames nobody', () => {
  const world = worldOf({ faults: ['at: 5m, kind: instance-hang, target: worker-2'] });
  let deaths = 0;
  const agent = new OneProcess(world, {
    unreliable: (member, actuator) => ({
      ...actuator,
      apply: (call, done) => {
        if (call.spec.name !== 'instance.restart' || deaths > 0) return actuator.apply(call, done);
        deaths += 1;
        stopHalfWay(member, actuator, call);
      },
    }),
  });
  runMinutes(world, 15);
  expect(deaths).toBe(1);
  expect(world.state.instances.get('worker-2')).toMatchObject({ state: 'running', ready: true });
  expect(agent.of('control').filter(({ event }) => event === 'held')).toEqual([]);
  expect(agent.of('action').map(({ purpose, spec, state }) => `${purpose} ${spec.name} ${state}`)).toEqual([
    'apply instance.restart intended',
    'apply instance.restart answered',
    'finish instance.start intended',
    'finish instance.start answered',
  ]);
  expect(agent.restarted()).toEqual(['worker-2']);
});

it('a clock that is ahead while an effect is verified, and then set right, keeps no plan waiting, nor any behind it', () => {
  const world = worldOf({
    faults: ['at: 5m, kind: instance-crash, target: worker-2', 'at: 8m, kind: instance-crash, target: worker-5'],
  });
  const agent = new OneProcess(world, {
    onRecord(record) {
      if (record.type !== 'action' || agent.of('outcome').length > 0) return;
      if (record.state === 'intended') agent.member.clock.jump(50 * 60_000);
      if (record.state === 'answered') world.timer.setAt(world.clock.nowMs() + 500, () => agent.member.clock.correct());
    },
  });
  runMinutes(world, 10);
  expect(agent.restarted()).toEqual(['worker-2', 'worker-5']);
});

it('a process that died while its clock was ahead does not stand by for itself', () => {
  const world = worldOf({ faults: ['at: 6m, kind: instance-crash, target: worker-2'] });
  const agent = new OneProcess(world);
  runMinutes(world, 4);
  agent.member.clock.jump(50 * 60_000);
  runMinutes(world, 0.5);
  agent.member.die();
  agent.member.clock.correct();
  runMinutes(world, 4);
  expect(agent.restarted()).toEqual(['worker-2']);
});
