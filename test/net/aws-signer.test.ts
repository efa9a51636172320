import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { awsSigner } from '../../net/aws-signer.ts';

const expiredCredentials = `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey><Expiration>2020-01-01T00:00:00Z</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;

test.each([
  [undefined, 'homeostat'],
  ['own', 'own'],
])('web identity credentials are renewed under one session name (given: %s)', async (given, name) => {
  const sessions: (string | null)[] = [];
  await using sts = createServer(async (request, response) => {
    sessions.push(new URLSearchParams(await text(request)).get('RoleSessionName'));
    response.end(expiredCredentials);
  }).listen(0, '127.0.0.1');
  await once(sts, 'listening');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const key of Object.keys(process.env)) if (key.startsWith('AWS_')) vi.stubEnv(key, undefined);
  const environment = {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(sts.address() as AddressInfo).port}`,
    AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/agent',
    AWS_WEB_IDENTITY_TOKEN_FILE: import.meta.filename,
    AWS_ROLE_SESSION_NAME: given,
  };
  for (const [key, value] of Object.entries(environment)) vi.stubEnv(key, value);

  const signer = await awsSigner('kafka-cluster', { region: 'eu-west-1' });
  for (const message of ['first', 'second']) await signer.sign(message);
  expect(sessions).toEqual([name, name]);
});
