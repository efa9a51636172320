import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { SqlQuery } from './database.ts';

/*
 * The leader's integration state in the database. It may hold secrets, such as a container's environment, so it is
 * encrypted with a key that only the replicas have. The content is the nonce, the tag and the ciphertext.
 */

const [nonceBytes, tagBytes] = [12, 16];

interface Replica {
  readonly agent: string;
  readonly holder: string;
  /** The content of `name-key`. */
  readonly secret: Buffer;
}

const keyOf = ({ secret, agent }: Replica) => Buffer.from(hkdfSync('sha256', secret, agent, 'integration state', 32));

/** Does nothing if another replica has taken the lease. */
export async function uploadIntegrationState(query: SqlQuery, replica: Replica, state: Buffer): Promise<void> {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv('aes-256-gcm', keyOf(replica), nonce);
  const sealed = [cipher.update(await promisify(gzip)(state, { level: 1 })), cipher.final()];
  await query(
    `INSERT INTO homeostat.read_models (agent, name, value, content)
     SELECT agent, 'integrations', json_build_object('holder', holder), $3 FROM homeostat.leases WHERE agent = $1 AND holder = $2
     ON CONFLICT (agent, name) DO UPDATE SET value = excluded.value, content = $3, written_at = now()`,
    [replica.agent, replica.holder, Buffer.concat([nonce, cipher.getAuthTag(), ...sealed])],
  );
}

/**
 * The state that another process has stored, by integration name.
 * @throws Error if it cannot be decrypted
 */
export async function downloadIntegrationState(query: SqlQuery, replica: Replica): Promise<Record<string, unknown>> {
  const [found] = await query<{ content: Buffer }>(
    `SELECT content FROM homeostat.read_models
     WHERE agent = $1 AND name = 'integrations' AND value ->> 'holder' <> $2`,
    [replica.agent, replica.holder],
  );
  if (found === undefined) return {};
  try {
    const { content } = found;
    const cipher = createDecipheriv('aes-256-gcm', keyOf(replica), content.subarray(0, nonceBytes));
    cipher.setAuthTag(content.subarray(nonceBytes, nonceBytes + tagBytes));
    const packed = Buffer.concat([cipher.update(content.subarray(nonceBytes + tagBytes)), cipher.final()]);
    return JSON.parse(String(await promisify(gunzip)(packed)));
  } catch {
    // A parser's message would quote secrets.
    throw new Error('it cannot be decrypted; give every replica the same name-key');
  }
}
