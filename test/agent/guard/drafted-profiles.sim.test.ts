import { expect, test } from 'vitest';
import { applyReview } from '../../../agent/apply-review.ts';
import { prospectsOf } from '../../../agent/guard/evidence/prospects.ts';
import { holdsNoData, measuresOf } from '../../../agent/guard/evidence/stateless.ts';
import { checkEvidenceTrust } from '../../../agent/guard/limits/trust.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { profileSchema } from '../../../config/profile.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { startWithModel } from '../plan/model/fixture.ts';
import { breakApi, never } from '../plan/moves-fixture.ts';
import { asking, guardContextFor } from './expected-checks.ts';
import { actionOn } from './fixture.ts';

function profilesWith(confirmed: boolean, claims: object) {
  const draft = { workloads: ['api'], confirmed };
  const parsed = profileSchema.parse({ version: 1, description: 'api', draft, ...claims });
  return [{ ...parsed, name: 'api', file: '' }, ...builtInProfiles()];
}

/** Only a draft reads these counters. The collector names it in their SLIs, and maps no samples while it is unconfirmed. */
function countedByDraft(confirmed: boolean, counters: string[], claims = {}): StackSetup {
  const isUnmapped = (name: string) =>
    !confirmed && counters.includes(name.startsWith('call.') ? 'requests' : name.startsWith('work.') ? 'jobs' : '');
  return {
    profiles: profilesWith(confirmed, { requests: { counters }, ...claims }),
    tamper: (_, sent) =>
      sent
        .filter((seen) => seen.kind !== 'metric' || !isUnmapped(seen.name))
        .map((seen) =>
          seen.kind === 'work' && counters.includes(seen.measure.name)
            ? { ...seen, measure: { ...seen.measure, draft: 'api' } }
            : seen,
        ),
  };
}

const nightWith = (confirmed: boolean, counters = ['requests', 'jobs']) =>
  new Night(countedByDraft(confirmed, counters));

test.each([
  [false, []],
  [true, ['workload.rollback api']],
])('with a draft whose `confirmed` is %s, a bad release leads to %j', (confirmed, actions) => {
  const night = nightWith(confirmed);
  night.stack.deploy('api', 'failing');
  expect(night.run(200).watched.actions).toEqual(actions);
});

test('a count that the draft does not read confirms the harm', () => {
  const night = nightWith(false, ['uploads']);
  night.stack.deploy('api', 'failing');
  expect(night.run(200).watched.actions).toEqual(['workload.rollback api']);
});

test.each([
  [['uploads'], true],
  [['requests', 'jobs'], false],
])('beside a draft that counts %j, a trial is promised: %s', (counters, mayBeTried) => {
  const scope = scopeOf(nightWith(false, counters));
  expect(prospectsOf('hang', 'api', scope, measuresOf('api', scope))).toMatchObject({ mayBeTried });
});

test('what has crashed is started despite an unconfirmed draft', () => {
  const night = nightWith(false);
  night.exit('api-1');
  expect(night.run(120).watched.actions).toEqual(['instance.restart api-1']);
});

function scopeOf({ watched: { shell, kernel } }: Night) {
  const { monitor } = shell.agent;
  return { monitor, topology: topologyOf(monitor.inventory!), nowMs: kernel.nowMs() };
}

const review = ({ watched: { shell } }: Night, profiles: StackSetup['profiles']) =>
  applyReview(shell.agent, { ...shell.agent.options, ...(profiles && { profiles }) });

test.each([
  ['counts its jobs', {}, true],
  ['knows a resource', { resources: [{ name: 'slots', used: 'slots_used', limit: 'slots_max' }] }, true],
  ['may have found its queue', { queues: { depth: ['waiting'], labels: ['queue'] } }, false],
])('beside an unconfirmed draft that %s, a surge adds workers: %s', (_, claims, scales) => {
  const night = new Night(countedByDraft(false, ['jobs'], claims));
  night.stack.jobsPerS = 5;
  expect(night.run(240).watched.actions.some((action) => action.startsWith('workload.scale worker'))).toBe(scales);
});

test('a draft marks a data store only while it is confirmed', () => {
  const claims = { holdsData: true, recognize: { commands: ['apid'] } };
  const none = { memberIds: [], addresses: [], hostNames: [], machine: [], published: [], ports: [] };
  const profile = { ...none, programs: ['apid'], usesHostNetwork: false, mayKeepData: false };
  const identities = [{ entity: { kind: 'instance', id: 'api-1' }, attributes: {}, profile }] as const;
  const night = new Night({
    profiles: profilesWith(false, claims),
    tamper: (_, sent) =>
      sent.map((seen) =>
        seen.kind === 'inventory' && seen.part.instances ? { ...seen, part: { ...seen.part, identities } } : seen,
      ),
  });
  const isStatelessWith = (profiles?: StackSetup['profiles']) => {
    review(night, profiles);
    return holdsNoData('api', scopeOf(night.run(10))).holds;
  };
  expect([undefined, profilesWith(true, claims), builtInProfiles()].map(isStatelessWith)).toEqual([true, false, true]);
});

test('a draft names a fault in a log only once it is confirmed', () => {
  const fault = { id: 'api-full', title: '* is full', next: 'Look.', role: 'fault', logs: ['no slot left'] };
  const claims = { embedded: true, conditions: [fault] };
  const night = new Night({ profiles: profilesWith(false, claims) });
  night.logs.set('api-1', 'no slot left');
  const isNamed = () => night.run(90).watched.records.some((record) => JSON.stringify(record).includes('api-full'));
  expect(isNamed()).toBe(false);
  review(night, profilesWith(true, claims));
  expect(isNamed()).toBe(true);
});

test('the SLIs of a rejected draft are forgotten, so they never pass for independent ones', () => {
  const night = nightWith(false, ['jobs']);
  const hasJobs = () =>
    scopeOf(night)
      .monitor.work.list()
      .some(({ name }) => name === 'jobs');
  expect(hasJobs()).toBe(true);
  review(night, builtInProfiles());
  expect(hasJobs()).toBe(false);
});

/** The API fails for no visible reason, and the model chooses a repair, beside a draft that counts these counters. */
function trialWith(choice: string, counters: string[] | null) {
  const metrics = [{ name: 'work.completed', from: 'pots_total' }];
  const drafted = counters && countedByDraft(false, counters, { metrics });
  let night!: Night;
  startWithModel(
    [{ choices: [choice] }],
    { policy: presetPolicy('autonomous@2'), profiles: builtInProfiles() },
    {},
    (setup) => {
      night = new Night({ ...setup, ...drafted });
      return night.watched;
    },
  );
  breakApi(night.watched, never);
  return night.run(150).watched.actions.slice(0, 1);
}

test.each(['scale api 2', 'restart api'])(
  'the trial "%s" runs as without a draft, unless only that shows harm',
  (choice) => {
    const without = trialWith(choice, null);
    expect(without).toHaveLength(1);
    expect([trialWith(choice, ['uploads']), trialWith(choice, ['requests', 'jobs'])]).toEqual([without, []]);
  },
);

test('unconfirmed measurements do not even justify scaling', () => {
  const context = guardContextFor({ plan: { trust: 'queried' }, actions: [actionOn('workload.scale', 'worker')] });
  const why = verbatimStatement('drafted');
  expect(checkEvidenceTrust({ ...context, facts: { ...context.facts, unconfirmedMeasures: why } })).toEqual(
    asking('evidence', 'GUARD_EVIDENCE', why),
  );
});
