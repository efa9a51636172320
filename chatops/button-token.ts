import { randomBytes } from 'node:crypto';

/** An unguessable token of 22 characters. */
export const newButtonToken = (): string => randomBytes(16).toString('base64url');
