import { createHash, createHmac } from 'node:crypto';
import type { Agent } from 'node:http';
import type { SignatureV4 } from '@smithy/signature-v4';
import { z } from 'zod';

export const awsSettings = z.strictObject({
  region: z.string().min(1).describe('AWS region, such as `eu-west-1`'),
  profile: z
    .string()
    .min(1)
    .optional()
    .describe('profile in the AWS configuration files; default the SDK’s credential chain, which includes IRSA'),
});

type Bytes = string | ArrayBuffer | ArrayBufferView;

const bytesOf = (data: Bytes): string | Uint8Array => {
  if (typeof data === 'string') return data;
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
};

class Sha256 {
  readonly #hash;

  constructor(key?: Bytes) {
    this.#hash = key === undefined ? createHash('sha256') : createHmac('sha256', bytesOf(key));
  }

  update(data: Bytes): void {
    this.#hash.update(bytesOf(data));
  }

  async digest(): Promise<Uint8Array> {
    return this.#hash.digest();
  }
}

/** Creates a SigV4 signer for one AWS service. Reuse the signer, because it caches and refreshes the credentials. */
export async function awsSigner(
  service: string,
  { region, profile }: z.output<typeof awsSettings>,
  httpsAgent?: Agent,
): Promise<SignatureV4> {
  const [{ defaultProvider }, { SignatureV4 }] = await Promise.all([
    import('@aws-sdk/credential-provider-node'),
    import('@smithy/signature-v4'),
  ]);
  const credentials = defaultProvider({
    ...(profile && { profile }),
    // By default each renewal under IRSA has a new session name, and Kafka refuses a changed principal on a connection.
    roleSessionName: process.env.AWS_ROLE_SESSION_NAME || 'homeostat',
    clientConfig: { region, ...(httpsAgent && { requestHandler: { httpsAgent } }) },
  });
  return new SignatureV4({ service, region, credentials, sha256: Sha256 });
}
