import { expect, test } from 'vitest';
import type { HostReply, SshHost } from '../../../engines/hosts/feature.ts';
import { PastLoginsReader } from '../../../engines/hosts/security/past-logins.ts';
import type { Observation, SecurityObservation } from '../../../model/observation.ts';

test('events wait for past logins; an older forced command is reported, loses none, and is asked again later', async () => {
  const [emitted, problems]: [Observation[], string[]] = [[], []];
  let nowMs = 1;
  const reader = new PastLoginsReader(
    { clock: { nowMs: () => nowMs }, emit: (all) => emitted.push(...all), report: (one) => problems.push(one) },
    () => [],
  );
  const reply = Promise.withResolvers<HostReply>();
  const host = { name: 'web', call: () => reply.promise } as unknown as SshHost;
  const poll = () => reader.emitAfterPastLogins(host, [{ event: { type: 'heartbeat' } } as SecurityObservation]);
  const polls = [poll(), poll(), poll()];
  expect(emitted).toHaveLength(1);
  reply.resolve({ code: 77, lines: [] });
  await Promise.all(polls);
  await poll();
  expect([emitted.length, problems.length]).toEqual([4, 1]);
  nowMs += 300_000;
  await poll();
  expect(problems).toHaveLength(2);
});
