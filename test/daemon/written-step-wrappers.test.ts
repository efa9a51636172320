import { expect, test } from 'vitest';
import type { Actuator } from '../../agent/ports.ts';
import { createIntegrationIdPrefixer } from '../../daemon/prefix-ids.ts';
import { createSecretPseudonymizer, withPseudonymizedSecrets } from '../../daemon/safe-names.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { replaceableActuator, wrapActuator } from '../../daemon/wrap-integration.ts';
import { applied, callOf, commandStep, prepared } from '../e2e/written/steps.ts';

const names = createSecretPseudonymizer(Buffer.from('key'));

test.each(['PGPASSWORD="$POSTGRES_PASSWORD" psql', `echo ${names.hide('token=abcdef123456')}`])(
  'the wrappers rename the target of %s, and leave its text alone',
  async (script) => {
    const engine: Actuator = {
      name: 'engine',
      actions: new Set(),
      readBack: () => {},
      apply: ({ spec }, done) => done({ status: 'ok', detail: JSON.stringify(spec) }),
      previewWritten({ target }, done) {
        const place = { container: target.id, user: null, runsAs: 'root', revision: '1', byHand: null };
        const command = { ...place, script, inCopy: false, isReading: false };
        done({ ok: true, action: { name: 'command.run', target, params: { command } } });
      },
    };
    const joined = { ...systemTime, name: 'east', ids: createIntegrationIdPrefixer('east', ['instance']) };
    const reopenable = replaceableActuator(() => engine);
    const parts = { collectors: [], actuators: [wrapActuator(reopenable, ['command.run'], joined)] };
    const actuator = withPseudonymizedSecrets(names, parts).actuators[0]!;
    const spec = await prepared(actuator, commandStep('east/db-1', script));
    expect(spec).toMatchObject({ target: { id: 'east/db-1' }, params: { command: { script, container: 'db-1' } } });
    const sent = JSON.parse((await applied(actuator, callOf(spec))).detail);
    expect(sent).toMatchObject({ target: { id: 'db-1' }, params: { command: { script } } });
  },
);
