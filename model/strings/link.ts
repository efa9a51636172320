const linkLengthMax = 500;

/** Validates an untrusted URL for display as a link. Null unless it is an HTTP(S) URL without credentials. */
export function safeLinkOf(text: string | null | undefined): string | null {
  if (!text || text.length > linkLengthMax || !URL.canParse(text)) return null;
  const { protocol, username, password, href } = new URL(text);
  return /^https?:$/.test(protocol) && username + password === '' ? href : null;
}
