import { z } from 'zod';
import { accessSettings, isCertWhole } from '../../../collectors/access.ts';
import { phrase } from '../../../model/words/language.ts';

/** It becomes a part of subjects and of the names of streams. */
export const word = z.string().regex(/^[\w-]{1,63}$/, phrase('is not a name; write letters, digits and dashes'));
const server = z.string().regex(/^(nats|tls):\/\/[^@/\s]+$/, phrase('is not an address like nats://10.0.0.11:4222'));
const { user, passwordFile, tokenFile, caFile, certFile, keyFile } = accessSettings;

export const settings = z
  .object({
    servers: z.array(server).min(1).describe('of one NATS cluster; `tls://` refuses to speak in the clear'),
    group: word.describe('the same for all agents of one cluster, and for no others'),
    member: word.describe('this agent among them; its standbys have the same name'),
    acts: word.describe('the one member that plans, acts and calls people; the same for all'),
    replicas: z.int().min(1).max(5).default(1).describe('servers that keep each stream, where it has to be made'),
    ...{ user, passwordFile, tokenFile, caFile, certFile, keyFile },
  })
  .refine(...isCertWhole);

export type Settings = z.output<typeof settings>;
