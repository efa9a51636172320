/** Each is searched for only in text that matches its cheaper `hint`. */
const addresses = [
  // Loopback and the unspecified address are not personal data, and are often the misconfiguration that a diagnosis has
  // to show.
  {
    hint: /\.\d{1,3}\.\d/,
    find: /(?<![\w.])(?!127\.|0\.0\.0\.0)(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)\.){3}(?:25[0-5]|2[0-4]\d|1?\d?\d)(?![\w.]*\d)/g,
  },
  {
    hint: /::|:\w{1,4}:\w{1,4}:/,
    find: /(?<![\w:.])(?:(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4}|(?=[0-9a-f:]*::)(?=[0-9a-f:]*[0-9a-f])[0-9a-f:]{3,39})(?![\w:])/gi,
  },
];

/** Replaces IP addresses by a label, except those in `keep`. */
export function withoutAddresses(text: string, keep?: ReadonlySet<string>): string {
  let clean = text;
  for (const { hint, find } of addresses) {
    if (hint.test(clean)) clean = clean.replace(find, (found) => (keep?.has(found) ? found : '[ip]'));
  }
  return clean;
}
