import { secrecyOf } from './names.ts';
import { isPlaceholder, isSecretValue, looksLikeSecret, looksRandom } from './values.ts';

/*
 * Secrets that have no name, and are known by their format or their position. Every repetition is bounded, anchored at
 * the start of a word or certain to match, so the time is linear.
 */

interface Shape {
  /** The first group is the text before the secret, and the rest of the match is the secret. */
  readonly find: RegExp;
  readonly label?: 'key' | 'token';
  /** `name` is the group of that name, if `find` has one. */
  readonly when?: (secret: string, name: string) => boolean;
}

export const privateKeyPattern =
  /()-----BEGIN [A-Z\d ]{0,30}PRIVATE KEY(?: BLOCK)?-----[\s\S]*?(?:-----END [A-Z\d ]{0,30}PRIVATE KEY(?: BLOCK)?-----|$)/g;
export const jwtPattern = /(?<![\w-])(?=[\w-]+\.[\w-]{4,}\.)([\w-]*?)\beyJ[\w-]{8,}\.[\w-]{4,}\.[\w-]*/g;

const tokenPrefixes =
  'gh[pousr]_|github_pat_|gl(?:pat|rt|dt|ptt)-|gl(?:sa|c)_|xox[abeoprs]-|xapp-|sk-|[sr]k_(?:live|test)_|whsec_|npm_|' +
  'hv[sbr]\\.|hf_|gsk_|pplx-|pypi-|dckr_pat_|do[por]_v1_|shp(?:at|ss)_|ya29\\.|GOCSPX-|SG\\.|NRAK-|AGE-SECRET-KEY-|sha256~|dapi|' +
  'shp(?:ca|pa)_|sq0(?:atp|csp)-|lin_api_|ntn_|figd_|PMAK-|dp\\.(?:pt|st)\\.|pul-|sntry[su]_|tskey-|xai-|nvapi-|r8_|sbp_|vc[pk]_|' +
  'rubygems_|xkeysib-|pscale_(?:tkn|pw)_|lsv2_(?:pt|sk)_|key-(?=[\\da-f]{32})|SK(?=[\\da-f]{32})';

/** Programs that take a password after a short option or as a plain argument, and what precedes it. */
const passwordOptions = [
  ['mysql|mariadb', '-p'],
  ['mongo|sshpass|login', '-p(?!ass|ort|ath) ?'],
  ['redis-cli|valkey-cli', '-a '],
  ['sqlcmd|ipmitool|mosquitto_', '-P ?'],
  ['ldap', '-w '],
  ['htpasswd', '-[a-zA-Z]{0,3}b[a-zA-Z]{0,3} (?:\\S{1,200} ){2}'],
  ['zip|unzip', '-P '],
  ['openssl', '-k '],
  ['smbclient', '-U ?[^\\s%]{1,64}%'],
  ['snmp', '-[cAX] '],
  ['rabbitmqctl', '(?:add_user|change_password) \\S{1,64} '],
] as const;
/** Between two words of a command that is printed as a list, as in `['redis-cli', '-a', 'x']`. */
const listGap = String.raw`\\{0,3}["'], ?\\{0,3}["']`;
const argument = String.raw`(?:"[^"\n]{1,200}"|'[^'\n]{1,200}'|[^\s\x60"'-][^\s\x60"']*)`;

/** Words of a link that grants something to whoever has it. */
const linkWords =
  'reset|recover|recovery|verify|verification|confirm|confirmation|activate|activation|invites?|invitations?|magic|' +
  'unsubscribe|tokens?|ping|heartbeats?|push|(?:web)?hooks?';
const uuid = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
const opaque = new RegExp(String.raw`${uuid}|(?=[a-z]{0,19}\d)(?=\d{0,19}[a-z])[a-z\d]{20}`);

/** In a log, a UUID that ends a URL names a record. In a setting it is most often all that authorizes the call. */
const configuredLink: Shape = {
  find: new RegExp(String.raw`(https?://[^\s"'?]{1,200}/)${uuid}(?![\w-]|/\w)`, 'gi'),
};

const quote = String.raw`\\{0,7}["']`;
/** A space in a URL's query. */
const plus = String.raw`(?:\+|%20)`;
/** Options and programs that read a password from a pipe. */
const readsPassword = String.raw`--(?:password|passphrase|token)-stdin|--with-token|passwd --stdin|\bchpasswd|\bsudo -S`;

function isNamedSecret(value: string, name: string): boolean {
  const secrecy = secrecyOf(name);
  return secrecy !== 'none' && isSecretValue({ name, secrecy, value, sentenceRest: null });
}

/** The shapes of a group are tried only on text that matches its hint, which few lines do. */
const groups: readonly (readonly [hint: RegExp, ...shapes: Shape[]])[] = [
  [
    /PRIVATE KEY|eyJ|A[KS]IA|AIza|\$\w{1,8}\$/,
    { find: privateKeyPattern, label: 'key' },
    // The tail of a log may begin inside a key, whose last line is too short to look random.
    {
      find: /()(?<![\w+/=])[\w+/=]{4,}(?=(?:\r?\n|\\n)(?:\S{1,40} )?-----END [A-Z\d ]{0,30}PRIVATE KEY)/g,
      label: 'key',
    },
    { find: jwtPattern, label: 'token' },
    { find: /()\b(?:A[KS]IA[0-9A-Z]{16}\b|AIza[\w-]{30,})/g, label: 'key' },
    { find: /()(?<![\w$])\$(?:2[aby]|[156y]|apr1|argon2id?)\$[\w./$=,+]{20,}/g },
  ],
  [
    /=$/m,
    // The last line of a key, which arrives without the others if a tail of the log begins there.
    {
      find: /^()[A-Za-z\d+/]{6,76}={1,2}$/gm,
      label: 'key',
      when: (line) => line.length % 4 === 0 && looksRandom(line, 6),
    },
  ],
  [
    new RegExp(`\\b(?:${tokenPrefixes})`),
    {
      find: new RegExp(`()\\b(?:${tokenPrefixes})[\\w-]{10,}(?:\\.[\\w-]{20,})*`, 'g'),
      label: 'token',
      // Short prefixes also begin names, such as `sk-orders-worker` and `npm_config_registry`.
      when: (token) => /^(?:gh|xox|glpat|.k_)|[a-z\d]{16}/.test(token) || /[A-Z]/.test(token.slice(3)),
    },
  ],
  [
    /@/,
    // A password may contain an unescaped `@` or `/`, but a port with a path, a query and a digest are none.
    {
      find: /(:\\{0,4}\/\\{0,4}\/)(?!\[)[^\s/:"]{0,200}:(?!\d{1,5}[/,?"]|\[secret\]@)(?:(?!:\/\/)[^\s"@]){1,2000}(?:@(?![\w.-]{1,100}:\d{1,5}[/,])(?:(?!:\/\/|\/\w{0,64}\?\w{1,40}=)[^\s"@]){0,100}){0,5}(?=@(?!sha256:))/g,
    },
    { find: /((?:https?|nats|rediss?):\/\/)[\w.~%-]{8,200}(?=@)/g, when: looksLikeSecret },
    { find: /((?:^|[\s="'])[\w.-]{1,64}:)\S{1,200}?(?=@(?:tcp|unix)\()/g },
    { find: /((?:jdbc:oracle:\w{1,10}:|sqlplus (?:-\w )?)[^\s/@]{1,128}\/)[^\s@]{1,200}(?=@)/g },
  ],
  [
    /hook|\/bot\d|[?&]code=/,
    { find: /(hooks\.slack\.com\/\w{1,20}\/|\/api\/webhooks\/(?=\d)|\/webhookb2\/|\/bot\d{5,16}:)[\w/@-]+/g },
    { find: /([?&]code=)[\w%./=-]+/g, when: looksLikeSecret },
  ],
  [
    new RegExp(String.raw`[/._-](?:${linkWords})[\w.:-]{0,40}/`, 'i'),
    {
      find: new RegExp(
        String.raw`(/)(?=[\w-]{10})(?<=/(?:[\w.-]{0,40}[._-])?(?:${linkWords})(?:[._:-][\w.:-]{1,40}|password|email)?/(?:[\w-]{1,40}/)?)[\w-]+`,
        'gi',
      ),
      when: (segment) => opaque.test(segment) || looksRandom(segment, 10),
    },
  ],
  [
    / -[-a-zA-Z]|rabbitmqctl/,
    ...passwordOptions.map(([programs, option]) => ({
      find: new RegExp(
        `(\\b(?:${programs})\\w{0,12}(?:-(?:admin|dump|check))?(?: [^\\n|;&]{0,200}?)?? ${option})${argument}`,
        'g',
      ),
    })),
    { find: /( (?:-u|--(?:proxy-)?user)[ =]?['"]?(?!\d+:|system:)[\w.@-]{1,64}:)(?!\/\/)[^\s`'"]+/g },
  ],
  [
    /["']-[a-zA-Z]|rabbitmqctl/,
    ...passwordOptions.map(([programs, option]) => ({
      find: new RegExp(
        `(\\b(?:${programs})[\\w-]{0,12}(?=${listGap})[^\\n\\]]{0,300}?${listGap}${option.replaceAll(' ', `(?:${listGap})`).replaceAll('\\S', '[^"\']')})(?!-)[^"'\\\\\\n]{1,200}`,
        'g',
      ),
    })),
  ],
  [
    new RegExp(readsPassword),
    {
      find: new RegExp(
        String.raw`(\b(?:echo(?: -[ne]{1,2})?|printf(?: ["']?%s(?:\\n)?["']?)?) (${quote}|))(?:(?<=["'])(?:(?!\2).){1,200}|[^\s|"']{1,200})(?=\2 ?\|[^|;&\n]{0,200}(?:${readsPassword}))`,
        'g',
      ),
    },
  ],
  [
    /(?:\+|%20|%3D)(?:%2[27]|')/i,
    // SQL in the query of a URL.
    {
      find: new RegExp(
        String.raw`((?:password|identified${plus}(?:with${plus}\w{1,40}${plus})?by)(?:${plus}|%3D){1,4}(%2[27]|'))(?:\2\2|(?!\2)[^\s&"]){1,600}`,
        'gi',
      ),
    },
  ],
  [
    /args beginning with/,
    // Redis repeats a command that it does not know. The user's name is optional.
    {
      find: /(['`](?:auth['`], with args beginning with: |hello['`], with args beginning with: .{1,80}?['`]auth['`],? )['`](?:[^'`\n]{1,64}['`],? ['`])?)(?:[^'`\n]|['`](?=\w))+/gi,
    },
  ],
  [
    /value\\{0,7}["']? ?[:=]/i,
    // A pair whose value comes first. A name that has its own value belongs to the next pair.
    {
      find: new RegExp(
        String.raw`(\bvalue(?:${quote})? ?[:=] ?(${quote}))(?:(?!(?<!\\)\2).){1,1000}(?=\2,?\s{0,80}(?:${quote})?(?:name|key)(?:${quote})? ?[:=] ?\2(?<name>[\w.-]{1,100})\2(?!,?\s{0,80}(?:${quote})?value\b))`,
        'gi',
      ),
      when: isNamedSecret,
    },
  ],
  [
    /bearer|basic|identified|auth[ "]|invalid value|securestring|비밀번호/i,
    {
      find: /((?<!authorization\W{1,9})\bbearer +)[\w.~+/-]{8,}=*/gi,
      label: 'token',
      when: (it) => !/^[A-Z]?[a-z]{1,14}\.?$/.test(it),
    },
    { find: /(\b(?:(?<![Aa]uthorization\W{1,9})Basic|AUTH(?: PLAIN| LOGIN)?) )[\w+/]{8,}=*/g, when: looksLikeSecret },
    // Redis takes a user's name before the password.
    { find: /(\bAUTH [a-z][\w-]{0,63} )[^\s"']{6,}/g, when: looksLikeSecret },
    // Redis quotes each word of a command, and its user name is optional.
    { find: /((?:\] |^)"AUTH" (?:"[^"\n]{1,64}" )?")[^"\n]+/gi },
    { find: /(ConvertTo-SecureString (?:-\w{1,12} ){0,3}\\?["'])[^"'\n]+/gi },
    { find: /(\bidentified (?:with \w{1,40} )?by ['"])[^'"\n]+/gi },
    { find: /(\bIDENTIFIED BY )(?!PASSWORD )[^\s'";]+/g },
    {
      find: /(Invalid value ).{1,1000}?(?= for configuration \S{0,200}(?:password|secret|token|key(?![\w.])|jaas|credential|user\.info))/g,
    },
    { find: /(비밀번호[는:]? ?`?)[!#-&(-9;-_a-~][!#-&(-_a-~]*/g },
  ],
];

function hide(text: string, { find, label, when }: Shape, isConfig: boolean): string {
  return text.replace(find, (found: string, lead: string, ...rest) => {
    const secret = found.slice(lead.length);
    const isKept = isPlaceholder(secret) || when?.(secret, rest.at(-1).name ?? '') === false;
    return isKept ? found : `${lead}[${(!isConfig && label) || 'secret'}]`;
  });
}

const hinted = groups.map(([hint, ...shapes]) => ({ hint, shapes }));

/** Configuration gets only the label `[secret]`, by which readers of a spec recognize a hidden value. */
export function withoutShapedSecrets(text: string, isConfig: boolean): string {
  let clean = isConfig ? hide(text, configuredLink, true) : text;
  for (const { hint, shapes } of hinted)
    if (hint.test(clean)) clean = shapes.reduce((left, shape) => hide(left, shape, isConfig), clean);
  return clean;
}

const longWord = /(?<![\w+/-])[\w+/-]{24,}={0,2}/g;
const digestLead = /(?:sha\d{1,3}|md5|h1)[:=]$/i;

/** Hides long random strings, except digests. Hexadecimal is an id in a log, but often a key in configuration. */
export function withoutRandomStrings(text: string, isConfig: boolean, keep?: ReadonlySet<string>): string {
  return text.replace(longWord, (word: string, at: number) => {
    const isRandom = isConfig
      ? /^[\da-f]{32,}$/.test(word) || looksRandom(word, 18)
      : word.length >= 32 && /[A-Z]/.test(word) && looksRandom(word, 26);
    if (!isRandom || keep?.has(word)) return word;
    return /^sha\d+-/.test(word) || digestLead.test(text.slice(Math.max(0, at - 7), at)) ? word : '[secret]';
  });
}
