import { expect, test } from 'vitest';
import { pagerdutyNotifier } from '../../notifiers/pagerduty-notifier.ts';
import { renewAlert, secretFile, sendNote } from '../fixtures/notifiers/notify.ts';
import { type StrictEndpoint, strictServer } from '../fixtures/notifiers/strict-server.ts';

const key = 'homeostat-lab-INC-0007';

/** Modeled on https://developer.pagerduty.com/docs/send-alert-event and the REST API’s `GET /incidents`. */
function endpoints(incident: () => object): StrictEndpoint[] {
  const fields = [
    'routing_key',
    'event_action',
    'dedup_key',
    'payload?',
    'client?',
    'client_url?',
    'links?',
    'images?',
  ];
  return [
    {
      method: 'POST',
      path: /^\/v2\/enqueue$/,
      fields,
      answer: ({ given }) => {
        const { routing_key: routingKey, event_action: action, payload } = given as Record<string, never>;
        const { summary, source, severity } = (payload ?? {}) as Record<string, string>;
        const isWhole =
          action === 'resolve' || (summary && source && /^(critical|error|warning|info)$/.test(severity!));
        if (routingKey !== 'routing-key' || !isWhole) return [400, { status: 'invalid event' }];
        return [202, { status: 'success', message: 'Event processed', dedup_key: given.dedup_key }];
      },
    },
    {
      method: 'GET',
      path: /^\/incidents$/,
      authorization: 'Token token=api-token',
      fields: ['incident_key'],
      answer: ({ given }) => [200, { incidents: given.incident_key === key ? [incident()] : [] }],
    },
  ];
}

async function pagerduty(
  incident: () => object = () => ({ status: 'triggered' }),
  keys = ['routing-key', 'api-token'],
) {
  const server = await strictServer(endpoints(incident));
  const [routingKeyFile, apiTokenFile] = keys.map(secretFile) as [string, string];
  const config = { routingKeyFile, apiTokenFile, eventsUrl: server.url, apiUrl: `${server.url}/` };
  const notifier = pagerdutyNotifier(config, 'lab');
  return { server, notifier };
}

test('one incident is opened under one key and resolved when it is over', async () => {
  const { server, notifier } = await pagerduty();
  expect(await sendNote(notifier)).toEqual([true, 'accepted by pagerduty']);
  await renewAlert(notifier);
  expect(await renewAlert(notifier, 5)).toMatchObject({ delivered: true });
  const events = server.got.filter(({ what }) => what === 'POST /v2/enqueue').map(({ given }) => given);
  expect(events).toMatchObject([
    { event_action: 'trigger', dedup_key: key, payload: { severity: 'critical', source: 'lab' } },
    { event_action: 'resolve', dedup_key: key },
  ]);
});

test('reports once who acknowledged the incident in PagerDuty', async () => {
  let incident: object = { status: 'triggered' };
  const { notifier } = await pagerduty(() => incident);
  await sendNote(notifier);
  expect((await renewAlert(notifier)).taken).toEqual([]);
  incident = {
    status: 'acknowledged',
    acknowledgements: [{ acknowledger: { type: 'user_reference', summary: 'Maria Lopez' } }],
  };
  expect((await renewAlert(notifier)).taken).toEqual([{ incidentId: 'INC-0007', by: 'pagerduty:Maria Lopez' }]);
  expect((await renewAlert(notifier)).taken).toEqual([]);
});

test('also reports who resolved the incident manually', async () => {
  const { notifier } = await pagerduty(() => ({
    status: 'resolved',
    last_status_change_by: { type: 'user_reference', summary: 'Ivo' },
  }));
  await sendNote(notifier);
  expect((await renewAlert(notifier)).taken).toEqual([{ incidentId: 'INC-0007', by: 'pagerduty:Ivo' }]);
});

test('resends a failed event with the next renewal', async () => {
  const { server, notifier } = await pagerduty();
  server.failWith({ status: 500 });
  expect(await sendNote(notifier)).toEqual([
    false,
    expect.stringMatching(/^pagerduty: 127\.0\.0\.1:\d+ answered 500$/),
  ]);
  server.failWith(null);
  expect((await renewAlert(notifier)).delivered).toBe(true);
  expect(server.got).toMatchObject([{ given: { event_action: 'trigger', dedup_key: key } }]);
});

test.each([
  ['an older incident with the same key', '2026-03-03T09:00:00Z', 'user_reference', 0],
  ['a resolve by the service', '2026-03-03T10:00:01Z', 'service_reference', 0],
  ['a resolve by an integration', '2026-03-03T10:00:01Z', 'events_api_v2_inbound_integration_reference', 0],
  ['a resolve by a user', '2026-03-03T10:00:01Z', 'user_reference', 1],
])('%s, created at %s by a %s, makes %i acknowledgements', async (_what, created_at, type, count) => {
  const { server, notifier } = await pagerduty(() => ({
    status: 'resolved',
    created_at,
    last_status_change_by: { type },
  }));
  const { taken } = await renewAlert(notifier, null, {
    sinceMs: Date.parse('2026-03-03T10:00:00Z'),
    isDelivered: true,
  });
  expect(taken).toHaveLength(count);
  // After a restart, a page that the journal knows as delivered is not triggered again.
  expect(server.got.filter(({ what }) => what.startsWith('POST'))).toEqual([]);
});

test('reports a wrong key and a redirect, and never follows the redirect', async () => {
  const wrong = await pagerduty(undefined, ['wrong', 'wrong']);
  expect((await sendNote(wrong.notifier))[1]).toContain('answered 400');
  const { server, notifier } = await pagerduty(undefined, ['routing-key', 'wrong']);
  await sendNote(notifier);
  expect(await renewAlert(notifier)).toMatchObject({
    delivered: false,
    detail: expect.stringContaining('answered 401'),
  });
  server.failWith({ status: 307, headers: { location: `${wrong.server.url}/v2/enqueue` } });
  expect((await sendNote(notifier))[1]).toContain(`redirect 307 to ${wrong.server.url}`);
  expect(wrong.server.got).toEqual([]);
});

test('times out if PagerDuty hangs', async () => {
  const { server, notifier } = await pagerduty();
  server.failWith('hang');
  expect((await sendNote(notifier))[0]).toBe(false);
});
