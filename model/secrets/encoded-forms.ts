/** A shorter run of Base64 or hexadecimal digits also occurs by chance. */
const encodedCharsMin = 8;

const hexOf = (char: string) => char.charCodeAt(0).toString(16);
const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** How programs write a value into URLs, JSON, HTML and SQL. */
export function escapedFormsOf(value: string): string[] {
  const inUrl = encodeURIComponent(value.toWellFormed());
  const strict = inUrl.replace(/[!'()*]/g, (char) => `%${hexOf(char).toUpperCase()}`);
  const inJson = JSON.stringify(value).slice(1, -1);
  const unicodeEscape = (char: string) => `\\u${hexOf(char).padStart(4, '0')}`;
  return [
    value,
    inUrl,
    strict,
    strict.replaceAll('%20', '+'),
    strict.replace(/%../g, (code) => code.toLowerCase()),
    inJson,
    JSON.stringify(inJson).slice(1, -1),
    // The JSON of Go, of Python and of PHP.
    inJson.replace(/[&<>]/g, unicodeEscape),
    inJson.replace(/[^ -~]/g, unicodeEscape),
    inJson.replaceAll('/', '\\/'),
    value.replace(/[&<>"']/g, (char) => entities[char] ?? char),
    value.replaceAll("'", "''"),
  ];
}

/** Base64 has three forms, by the value's offset in what is encoded. Each omits the digits that depend on a neighbor. */
export function encodedFormsOf(value: string): string[] {
  const bytes = Buffer.from(value);
  const inBase64 = [0, 1, 2].flatMap((offset) => {
    const shifted = Buffer.concat([Buffer.alloc(offset), bytes]);
    const [from, to] = [Math.ceil((offset * 4) / 3), Math.floor((shifted.length * 4) / 3)];
    return [shifted.toString('base64').slice(from, to), shifted.toString('base64url').slice(from, to)];
  });
  return [...inBase64, bytes.toString('hex')].filter((form) => form.length >= encodedCharsMin);
}
