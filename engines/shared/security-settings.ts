/* Recognizes changes of TLS and authentication. Nothing tells whether `tls: x` is stricter than `tls: y`, so each counts. */

const wholeWords =
  /\b(cert(ificate)?s?|auth[a-z]*|oidc|saml|sso|mfa|login|middlewares|jwt|sasl|kerberos|acl|verify|(in)?secure|(allow|deny|white|black)list|source ranges?)\b/i;

/** As in `PGSSLMODE` and `tlsverify`, but not in `accesslog`, `classloader` or `ttls`. */
const withinNames =
  /\b(ssl|tls)|(ssl|(?<![tc])tls|starttls|auth2?)\b|(ssl|tls)(mode|cert|key|root|ca|crl|verif|enable|require|only)|authenticat|authori[sz]|security|encrypt|passw(or)?d|requirepass|cacert|(key|trust)store|gssenc/i;

const secureSchemes =
  /\b(https|wss|rediss|valkeys|amqps|mqtts|ldaps|smtps|imaps|pop3s|ftps|sftp|grpcs|couchbases|\w+\+(s|ssc|srv)(?=:\/\/))\b/i;

function isAboutSecurity(text: string): boolean {
  // Splits `requireTLS` and `ssl_mode` into words.
  const words = text.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[_.-]/g, ' ');
  return [wholeWords, withinNames, secureSchemes].some((pattern) => pattern.test(words));
}

/** Each line after the keys, blocks and section that it is in. */
function linesInContext(text: string): string[] {
  let parents: { readonly depth: number; readonly line: string }[] = [];
  return text.split('\n').flatMap((line) => {
    if (line.trim() === '') return [];
    const depth = line.startsWith('[') ? -1 : line.search(/[^\s-]/);
    parents = [...parents.filter((parent) => parent.depth < depth), { depth, line }];
    return parents.map((parent) => parent.line).join(' ');
  });
}

/** The words of a value, each after the flag or parameter that it belongs to. A host's name is no part of its port. */
function wordsInContext(text: string): string[] {
  const assignments = text
    .replace(/["']/g, '')
    .replace(/(?<![^\s,[])(-[\w.-]+)[\s,]+(?!-)/g, '$1=')
    .split(/[\s&;,?]+/);
  return assignments.flatMap((assignment) => {
    const name = assignment.slice(0, assignment.lastIndexOf('=') + 1);
    const words = assignment.slice(name.length).match(/[a-z0-9+]+(:\/\/)?/gi) ?? [''];
    return words.map((word) => `${name}${word}`);
  });
}

/** Takes a value apart into the settings that can change by themselves. */
function settingsIn(value: unknown): string[] {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object') {
    const text = `${value}`;
    return text.includes('\n') ? linesInContext(text) : wordsInContext(text.replace(/":\s*/g, '='));
  }
  if (Array.isArray(value))
    return value.every((item) => typeof item === 'string') ? settingsIn(value.join(' ')) : value.flatMap(settingsIn);
  const name = 'name' in value && 'value' in value ? value.name : '';
  return Object.entries(value).flatMap(([key, inner]) => [
    key,
    ...settingsIn(inner).map((rest) => `${name} ${key} ${rest}`),
  ]);
}

export function touchesSecuritySetting({
  path,
  before,
  after,
}: {
  path: string;
  before: unknown;
  after: unknown;
}): boolean {
  if (path.endsWith('image')) return false;
  const differing = new Set(settingsIn(before)).symmetricDifference(new Set(settingsIn(after)));
  // The name of a file or a container says nothing about the setting in it.
  const isFile = [before, after].some((value) => typeof value === 'string' && value.includes('\n'));
  const name = isFile ? '' : path.replace(/^.*(?=\.env)/, '').replace(/containers\[.*?\]/, '');
  return [name, ...differing].some(isAboutSecurity);
}
