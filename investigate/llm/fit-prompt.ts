import type { LanguageModelRequest } from '../../agent/ports.ts';

/** Instructions are prose, which takes about four bytes for a token where a brief takes three. */
export const proseShare = 0.75;

/** The longest form of a request's text that has at most this many bytes, or else its shortest. */
export function longestFitting(
  { user, shorterUsers = [] }: Pick<LanguageModelRequest, 'user' | 'shorterUsers'>,
  bytesMax: number,
): string {
  return [user, ...shorterUsers].find((text) => Buffer.byteLength(text) <= bytesMax) ?? shorterUsers.at(-1) ?? user;
}
