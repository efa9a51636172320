import { expect, test } from 'vitest';
import { prospectsOf } from '../../../agent/guard/evidence/prospects.ts';
import { measuresOf } from '../../../agent/guard/evidence/stateless.ts';
import { checkEvidenceTrust } from '../../../agent/guard/limits/trust.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { profileSchema } from '../../../config/profile.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import { startWithModel } from '../plan/model/fixture.ts';
import { breakApi, never } from '../plan/moves-fixture.ts';
import { asking, guardContextFor } from './expected-checks.ts';
import { actionOn } from './fixture.ts';

function nightWith(confirmed: boolean, counters = ['requests', 'jobs']): Night {
  const draft = profileSchema.parse({
    version: 1,
    description: 'api',
    requests: { counters },
    draft: { workloads: ['api'], confirmed },
  });
  return new Night({ profiles: [{ ...draft, name: 'api', file: '' }, ...builtInProfiles()] });
}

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
  const { shell, kernel } = nightWith(false, counters).watched;
  const { monitor } = shell.agent;
  const scope = { monitor, topology: topologyOf(monitor.inventory!), nowMs: kernel.nowMs() };
  expect(prospectsOf('hang', 'api', scope, measuresOf('api', scope))).toMatchObject({ mayBeTried });
});

test('what has crashed is started despite an unconfirmed draft', () => {
  const night = nightWith(false);
  night.exit('api-1');
  expect(night.run(120).watched.actions).toEqual(['instance.restart api-1']);
});

/** The API fails for no visible reason, and the model chooses a repair, beside a draft that counts these counters. */
function trialWith(choice: string, counters: string[] | null) {
  const metrics = [{ name: 'work.completed', from: 'pots_total' }];
  const draft = counters && {
    version: 1,
    description: 'api',
    requests: { counters },
    metrics,
    draft: { workloads: ['api'] },
  };
  const profiles = [...(draft ? [{ ...profileSchema.parse(draft), name: 'api', file: '' }] : []), ...builtInProfiles()];
  let night!: Night;
  startWithModel([{ choices: [choice] }], { policy: presetPolicy('autonomous@2'), profiles }, {}, (setup) => {
    night = new Night(setup);
    return night.watched;
  });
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
