import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Investigations } from '../../investigate/investigations.ts';
import { approvalsView } from '../../views/approvals.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { playNight } from '../views/bad-night.ts';

// broker-2 is hung and its restart waits for approval; worker v2 fails, and no rule allows its rollback.
const night = await playNight('two-faults', 10);
const request = (text: string) => ({ text, follows: false, place: 'test', reader: publicReadAccess('viewer') });
const ask = (text: string) => night.api.investigator.ask(request(text));

const answered: [string, RegExp][] = [
  ['why is orders late?', /^A deploy of worker/],
  ['what changed in the last 10 minutes?', /v1 -> v2/],
  ['what changed in the last 2 minutes?', /^No such change/],
  ['who deployed worker?', /^pipeline/],
  ['which worker uses the most memory?', /^worker-\d.* highest .* 6 measured.*MiB/],
  ['how many workers are running?', /^6 .* 6 ready/],
  ['how many brokers are down?', /^1 of 3 .*broker-2/],
  ['what is the backlog of orders?', /orders is \d,\d{3} messages/],
  ['what was the backlog 5 minutes ago?', /5 min ago.* is \d\d? messages/],
  ['what was the backlog 2 hours ago?', /^I cannot tell/],
  ['is the backlog growing?', /higher/],
  ['what is the cpu of worker-1?', /worker-1 is [\d.]+ %/],
  ['when will the disk of node-1 be full?', /^No forecast .*35%/],
  ['are we meeting our SLO?', /^Yes.*limit 30 s.*but orders/],
  ['are customers affected?', /^All SLOs are met/],
  ['is it safe to restart broker-1?', /^No.*quorum.*1 of 3/],
  ['should I drain node-3?', /^No.*quorum/],
  ['is it safe to stop broker-1 and broker-3?', /no quorum \(0 in sync/],
  ['is it ok to scale worker down to 1?', /^No.*worker to 1/],
  ['can I restart broker-2?', /^Yes, with an approval/],
  ['is the rollback safe?', /refuses "Roll back worker" by policy/],
  ["why didn't you roll back?", /no rule allows/],
  ["why hasn't broker-2 been restarted?", /approval from oncall/],
  ['who rejected the restart?', /^Nobody/],
  ['which version is worker running?', /^worker runs v2/],
  ['what runs on node-2?', /broker-2, worker-5/],
  ['where is broker-2 running?', /node-2/],
  ['who is the leader of orders?', /^broker-1/],
  ['what should I do?', /^Roll back worker.*Restart broker-2/],
  ['what are you allowed to do?', /"Restart worker".*approval: "Restart broker"/],
  ['what happens if node-1 goes down?', /orders has no quorum/],
  ['is gateway healthy?', /^Yes/],
  ['is broker-2 healthy?', /^No: broker-2/],
  ['is it dangerous to restart broker-1', /^Risky.*quorum/],
  ['will restarting broker-1 break anything', /^Risky/],
  ['is it risky to restart broker-2', /^No safety limit/],
  ['ok to drain node 3?', /^No.*node-3/],
  ['what if we dont restart broker-2', /^If nothing.*broker-2 hung/],
  ['where is broker2 and is it up', /node-2.*broker-2 hung/],
  ['cpu and memroy of worker-2', /CPU.*%.*MiB/],
  ['cpu of worker 5 minutes ago', /of worker is/],
  ['which workers are above 50% cpu', /^6 of the 6/],
  ['which workers are below 50% cpu', /^0 of the 6/],
  ['top 2 nodes by cpu', /^node-\d.*, node-\d/],
  ['which workers are healthy', /deploy of worker/],
  ['is worker-1 dead', /^worker-1: running/],
  ['is orders accepting writes', /^No rejected.*2 of 3/],
  ['root cause?', /(?=.*broker-2).*deploy of worker/],
  ['why is dns broken', /^I cannot tell whether/],
  ['would it hurt to drain node-1', /^Risky/],
  ['what version is gateway on and where does it run', /v1.*node-4/],
  ['클러스터 괜찮아?', /broker-2/],
  ['what is wrong?', /(?=.*broker-2).*deploy of worker/],
  ['is anything crashlooping?', /^Crash-looping.*none/],
  ['has anything been OOMKilled?', /^I cannot/],
  ['how come nothing was restarted?', /^"Restart broker-2".*oncall/],
  ['what is stopping you?', /no rule allows/],
  ['who restarts the most?', /^Restarts/],
  ['since when are we out of SLO?', /^orders-freshness is met/],
  ['how fast are we burning the budget?', /100%/],
  ['are all nodes ok?', /^6 nodes.*6 ready/],
  ['what happened 5 minutes ago?', /broker-2.*v1 -> v2/],
  ['what happens if I approve?', /3 of 3/],
  ['which actions failed?', /^No such action/],
  ['rank the nodes by memory', /(node-\d.*){6}/],
  ['suppose broker-1 dies, what then?', /no quorum/],
  ['who consumes orders?', /: worker/],
  ['who writes to orders?', /: gateway/],
  ['what shares a node with broker-2?', /worker-5/],
  ['is a rollout in progress?', /^No unfinished/],
  ['what is in the oldest message?', /^I cannot tell/],
  ['anything new in the last 8 min?', /broker-2.*v1 -> v2/],
  ['restart worker-1', /^Nothing has changed/],
  ['broker-1을 재시작해도 안전한가요?', /^아니요/],
  ['메모리를 가장 많이 쓰는 워커는?', /^worker-\d/],
];

test.each(answered)('"%s" gets a direct answer', async (text, expected) => {
  expect(await ask(text)).toMatchObject({ understood: true, answer: expect.stringMatching(expected) });
});

test.each([
  'what is the p99 latency of gateway?',
  'when does the certificate expire?',
  'who was the leader of orders an hour ago?',
  'what is the cpu of worker-77?',
  'is payments healthy?',
  '내일 트래픽 얼마야?',
  '결제 서비스 괜찮아?',
  'is everything but broker-2 fine',
  '점심 뭐 먹을까?',
])('"%s" is not answered with something else', async (text) => {
  expect(await ask(text)).toMatchObject({ understood: false, sure: 'unsure', claims: [], causes: [] });
});

test('no mixture of questions throws, prints a hole or changes anything', async () => {
  const headSeq = night.api.headSeq();
  const words = [...answered.flatMap(([text]) => text.split(' ')), 'D-1', 'INC-1', 'constructor', 'zone-a'];
  const mixed = fc.tuple(
    fc.constantFrom(...answered),
    fc.nat(5),
    fc.array(fc.constantFrom(...words), { maxLength: 3 }),
  );
  const property = fc.property(mixed, async ([[text], at, others]) => {
    const { answer } = await ask(
      text
        .split(' ')
        .toSpliced(at, 1, ...others)
        .join(' '),
    );
    expect(answer).not.toMatch(/undefined|NaN|\[object|^\W*$(?<![가-힣].)/);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
  expect(night.api.headSeq()).toBe(headSeq);
});

test('the journal alone says who rejected a plan, but not what is safe now', async () => {
  const { id, planHash } = approvalsView(night.api.knowledge(), night.nowMs())[0]!;
  await night.send({ type: 'answer', decisionId: id, planHash, answer: 'deny', reason: 'taking a heap dump' });
  const stopped = new Investigations(night.api);
  expect((await stopped.ask(request('who rejected the restart?'))).answer).toMatch(/^token local .*heap dump/);
  expect((await stopped.ask(request('is it safe to restart worker-1?'))).answer).toMatch(/^I cannot tell/);
});

test.each([
  ['why is broker2 down?', 'why is broker-2 down?'],
  ['게이트웨이 로그 보여줘', 'gateway 로그 보여줘'],
])('an investigation reads the name in "%s" as a direct answer does', async (loose, exact) => {
  expect((await ask(loose)).answer).toBe((await ask(exact)).answer);
});
