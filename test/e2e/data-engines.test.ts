import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { kafkaAccess, kerberos } from './data-engines/access.ts';
import { flinkWithStandby, hadoopWithStandby, sparkBehindProxy } from './data-engines/as-in-production.ts';
import { Example, withinMs } from './data-engines/example.ts';
import { faults, slowDisk, wrongMoments } from './data-engines/faults.ts';
import { flinkKeepsState } from './data-engines/flink-state.ts';
import { kafkaMembers } from './data-engines/kafka-members.ts';
import { expectItLasts, expectMended, incidentsOf, play } from './data-engines/played.ts';
import { isNightly } from './fixture/nightly.ts';
import { until } from './fixture/until.ts';

function playOn(example: Example): void {
  test.each([wrongMoments[example.name] ?? []].flat())(
    'a restart that was approved is refused: $objection',
    async (moment) => {
      await using agent = await example.operate('propose');
      await agent.cli('restart', moment.workload, '--why', 'an upgrade');
      const approve = await agent.question();
      await using _ = { [Symbol.asyncDispose]: async () => void (await moment.end(example)) };
      await moment.begin(example);
      await approve();
      // At the approval, or by the facts that are read just before the effect.
      const said = () => JSON.stringify([agent.records('verdict'), agent.records('outcome')]);
      await until(moment.objection, 60_000, () => said().includes(moment.objection), agent.story);
      expect(agent.changes()).toEqual([]);
    },
  );

  if (isNightly && example.name === 'kafka')
    test('while all brokers are restarted in turn, nobody sees an error and nothing is lost', async () => {
      await using agent = await example.operate();
      await agent.cli('restart', 'broker', '--why', 'an upgrade');
      await expectMended(agent, {
        acts: /^instance.restart \S+-1, instance.restart \S+-2, instance.restart \S+-3(, replica.elect-preferred kafka)*$/,
      });
      await example.untilServed();
      expect(example.account()).toMatchObject({ errors: 0, lost: 0, duplicated: 0 });
    }, 600_000);

  test.each(Object.entries(faults[example.name]!).slice(0, isNightly ? undefined : 1))(
    '%s',
    (_, fault) => play(example, fault),
    600_000,
  );
}

describe.runIf(canRun('docker', 'java'))('side by side', () => {
  const examples = Object.keys(faults).map((name) => new Example(name));
  beforeAll(async () => {
    for (const example of examples) await example.up();
  }, 1_200_000);
  afterAll(() => Promise.all(examples.map((example) => example.down())));

  for (const example of examples)
    describe.concurrent(`a real ${example.name}`, () => {
      describe('in turn', { concurrent: false }, () => playOn(example));
    });
});

if (isNightly) {
  describe('an older kafka, with TLS and ACLs', kafkaAccess);
  describe('kafka in racks, at published ports and behind a proxy', kafkaMembers);
  describe('an older flink, with a standby, behind a proxy', flinkWithStandby);
  describe('a real flink and the state of its jobs', flinkKeepsState);
  describe('an older spark, behind a proxy', sparkBehindProxy);
  describe('an older hadoop, with a standby', hadoopWithStandby);
  describe('a real ResourceManager with Kerberos', kerberos);

  test('planned capacity makes a real job narrower and wider, and it counts exactly', async () => {
    const example = new Example('flink');
    onTestFinished(() => example.down(), 60_000);
    await example.up();
    await using agent = await example.operate();
    const capacity = { period: '5s', downAfter: '30s', workloads: { counts: { floor: 1 } } };
    agent.changePolicy((policy) =>
      Object.assign(policy, { capacity, limits: { holdDown: { 'job-overloaded': '10m' } } }),
    );
    const untilDone = async (name: string) => {
      const { decisionId } = await agent.untilRecord('plan', withinMs, ({ playbook }) => playbook === name);
      await agent.untilRecord(
        'outcome',
        withinMs,
        (one) => one.decisionId === decisionId && one.result === 'succeeded',
      );
    };
    await untilDone('capacity-down');
    await example.sh('touch .run/faults/slow');
    await untilDone('capacity-up').finally(() => example.sh('rm .run/faults/slow'));
    await example.untilServed();
    expect(example.account()).toMatchObject({ lost: 0, duplicated: 0 });
  }, 900_000);

  test.each([
    ['two dead brokers', Object.values(faults.kafka!)[0]!, 'missing:instance/pipeline-broker-1'],
    ['a slow disk', slowDisk, 'answers-late:instance/pipeline-broker-2'],
  ])(
    'a real pipeline has one incident for %s under a late job',
    async (_, fault, root) => {
      const example = new Example('pipeline');
      onTestFinished(() => example.down(), 60_000);
      await example.up();
      await using agent = await example.operate();
      await example.untilServed();
      await expectItLasts(example, agent, fault);
      const open = incidentsOf(agent).filter(({ resolvedAtMs }) => resolvedAtMs === null);
      expect(open).toMatchObject([{ signalIds: expect.arrayContaining(['job-behind:job/counts', root]) }]);
      expect(example.account().badMs).toBeGreaterThan(0);
      await expectMended(agent, fault);
      // A disk stays as slow as it was.
      await example.untilServed();
      expect(example.account()).toMatchObject({ lost: 0, duplicated: 0 });
    },
    900_000,
  );
}
