import { expect, test } from 'vitest';
import { sanitizeEvidenceLines } from '../../agent/execute/evidence.ts';
import { createSecretPseudonymizer } from '../../daemon/safe-names.ts';
import { switchesIn } from '../../engines/shared/instance-profile.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';

test('a pseudonym does not leave the rest of a passphrase readable', () => {
  const hidden = createSecretPseudonymizer(Buffer.from('key')).hide({ summary: 'db_password: blue sesame bun' });
  expect(hidden).toEqual({ summary: 'db_password: [secret]' });
});

test('the words of a passphrase are no switches of a command', () => {
  expect(switchesIn(['app', 'serve', 'passphrase=open sesame now']).switches).toEqual(['serve']);
});

test('a private key in the output of a command is masked in all its lines', () => {
  const lines = ['-----BEGIN PRIVATE KEY-----', 'madeupmadeup', '-----END PRIVATE KEY-----', 'done'];
  expect(sanitizeEvidenceLines(lines).join(' ')).toMatch(/^(?!.*madeup).* done$/);
});

test('the last line of a key is masked by itself, but an empty setting is not', () => {
  expect(['x9F5iR5nAy5CopfEuj==', 'databaseUrl='].map((line) => withoutSecrets(line))).toEqual([
    '[key]',
    'databaseUrl=',
  ]);
});
