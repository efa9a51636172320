import { describe, expect, test } from 'vitest';
import { redactRecord, redactText } from '../../../agent/knowledge/redact.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { ControlRecord } from '../../../model/record.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { testControlRecord } from './records.ts';

const secrets: readonly (readonly [string, string, string])[] = [
  ['an e-mail address', 'mail maria.lopez@example.org now', 'maria.lopez'],
  ['an IPv4 address', 'no route to 10.20.30.40 (eth0)', '10.20.30.40'],
  ['an IPv6 address', 'peer 2001:db8::8a2e:370:7334 is gone', '2001:db8'],
  ['a full IPv6 address', 'peer 2001:0db8:0:0:0:8a2e:370:7334 is gone', '0db8'],
  ['a bearer token', 'Authorization: Bearer abc123def456', 'abc123def456'],
  ['basic credentials', 'authorization=Basic dXNlcjpwYXNz', 'dXNlcjpwYXNz'],
  ['a JSON web token', 'got eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.sig here', 'eyJzdWIi'],
  ['a GitHub token', 'push with ghp_abcdefghijklmnopqrstuvwxyz0123', 'ghp_abc'],
  ['a Slack token', 'xoxb-1234567890-abcdefghij', '1234567890'],
  ['an API key of a model', 'key sk-proj-abcdefghijklmnop', 'sk-proj'],
  ['an AWS key id', 'AKIAIOSFODNN7EXAMPLE used', 'AKIAIOSF'],
  ['a password in an assignment', 'login failed password=hunter2 for job', 'hunter2'],
  ['a quoted secret', '{"apiKey": "a b c"}', 'a b c'],
  ['a password in a URL', 'nats://admin:s3cret@broker-1:4222 refused', 's3cret'],
  ['a private key', '-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----', 'MIIE'],
  ['a header that follows a cookie', 'Cookie: sid=abc; Authorization: Basic enFCYXNpYzpwdw==', 'enFCYXNp'],
  ['a long random string', 'cookie wJalrXUtnFEMIK7MDENGbPxRfiCYEXAMPLEKEY0aB9', 'wJalrXUtn'],
];

describe('free text', () => {
  test.each(secrets)('has %s redacted', (_name, text, secret) => {
    expect(redactText(text)).not.toContain(secret);
    expect(redactText(text)).toMatch(/\[(secret|token|key|email|ip)\]/);
  });

  const harmless = [
    '4.1 s, usual 0.2-0.4 at this hour; peers 0.2',
    'killed at 12:48:31 after 3.5.1 was rolled out',
    'instance.restart of worker-3 under D-4127.2 at 2026-11-21T00:12:35.123Z',
    'plan 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08',
    'series.last(target, "memory") < 0.5 * series.limit(target, "memory")',
    'queue orders: 1,234 waiting, oldest 92 s; limit 512 MiB',
  ];
  test.each(harmless)('keeps "%s"', (text) => {
    expect(redactText(text)).toBe(text);
  });

  test('keeps the names of entities', () => {
    expect(redactText('10.0.0.7 is down, so is 10.0.0.8', new Set(['10.0.0.7']))).toBe('10.0.0.7 is down, so is [ip]');
  });
});

describe('a record', () => {
  test('is returned as the same object if nothing needs redaction', () => {
    const record = testControlRecord('a plain reason');
    expect(redactRecord(record)).toBe(record);
  });

  test('has secrets redacted in free text, but not in its typed fields', () => {
    const record = testControlRecord('see bob@example.org', {
      entity: { kind: 'node', id: '10.0.0.7' },
      person: { id: 'slack:bob@example.org', via: 'slack' },
    });
    expect(redactRecord(record)).toEqual({ ...record, why: verbatimStatement('see [email]') });
  });

  test('keeps the address of the node that it is about', () => {
    const record = testControlRecord('node 10.0.0.7 stopped answering 10.0.0.9', {
      entity: { kind: 'node', id: '10.0.0.7' },
    });
    expect(redactRecord(record)).toMatchObject({ why: verbatimStatement('node 10.0.0.7 stopped answering [ip]') });
  });

  test('is redacted in nested text too', () => {
    const outcome = {
      type: 'outcome',
      decisionId: 'D-1',
      incidentId: 'INC-0001',
      atMs: 1,
      result: 'failed',
      undone: 'undone',
      saidWas: [{ said: verbatimStatement('token: abcdef'), was: verbatimStatement('fine'), hit: null }],
      why: verbatimStatement('ok'),
    } as const;
    expect(redactRecord(outcome)).toMatchObject({
      saidWas: [{ said: verbatimStatement('token: [secret]'), was: verbatimStatement('fine') }],
    });
  });
});

test('external text in a statement is redacted at any depth, but entity names are not', () => {
  const secret = 'password=hunter2';
  const why = statement('about', {
    what: '10.0.0.7',
    why: statement('reason-with-detail', { code: 'STEP_REFUSED', detail: secret }),
  });
  const said = [{ source: 'east', text: secret }];
  const clean = [
    [why, '10.0.0.7: STEP_REFUSED: the engine refused the step (password=[secret])'],
    [statement('rejected-by', { person: 'token:local', reason: secret }), 'rejected by token local: password=[secret]'],
    [
      statement('contradiction', { target: 'worker-1', field: 'version', said }),
      'worker-1 version: east says password=[secret]',
    ],
  ] as const;
  for (const [statement, sentence] of clean) {
    expect(renderForDisplay(redactRecord({ ...testControlRecord(''), why: statement }))).toMatchObject({
      why: sentence,
    });
  }
});

test('plain text written by an older version is redacted too', () => {
  const older = { ...testControlRecord(''), why: 'see bob@example.org' } as unknown as ControlRecord;
  expect(redactRecord(older)).toMatchObject({ why: 'see [email]' });
});

/** The fastest of several runs, in ms, to discount other load on the machine. */
function leastMs(work: () => void): number {
  const tries = Array.from({ length: 7 }, () => {
    const sinceMs = performance.now();
    work();
    return performance.now() - sinceMs;
  });
  return Math.min(...tries);
}

const personalUnits = [
  'name=A ',
  'Ab ',
  'ssn="',
  '4111 ',
  'AB12',
  "(a) VALUES ('",
  '(a)=(',
  "a'@",
  'passphrase=a ',
  'a.b@c.',
];

test.each(['a', 'a1-', 'eyJhbGciOi-', 'a@', '1.', 'token: ', '://a:@', ...personalUnits])(
  'redaction time is linear in the length of a word of thousands of "%s"',
  (unit) => {
    const part = unit.repeat(1_000 / unit.length);
    const parts = leastMs(() => {
      for (let i = 0; i < 30; i += 1) redactText(part);
    });
    const whole = leastMs(() => redactText(part.repeat(30)));
    expect(whole / parts).toBeLessThan(10);
  },
);
