/**
 * What the name of a key, variable, header or flag says about its value. The weaker the name, the more the value itself
 * must look like a secret.
 */
export type Secrecy = 'password' | 'secret' | 'likely' | 'possible' | 'none';

/** Every name whose secrecy is not `none` contains one of these. */
export const secretStems =
  '(?:recovery|backup|otp|mfa)[ _.-]?code|pass|pw|psw|psk|secret|token|key|cred|auth|cookie|sig|salt|pepper|sess|\\bsid\\b|jwt|hmac|user\\.info|phrase|mnemonic|answer|bearer|kennwort|senha|contrase';

const lastWordOf = (words: string) => new RegExp(`_(?:${words})$`);

/** Names such as `PASSWORD_FILE` and `secretName` describe a secret without holding it. */
const describing = lastWordOf(
  'names?|namespace|refs?|files?|filename|path|dir|location|url|uri|endpoint|host|port|addr|address|type|kind|mode|' +
    'method|mechanism|provider|class|algorithm|format|encoding|encryption|policy|enabled|disabled|required|ttl|' +
    'timeout|expiry|expiration|lifetime|interval|seconds|ms|at|length|size|count|limit|version|issuer|audience|' +
    'user|username|arn|error|exception|failed|stdin|(?:de)?serializer|converter|' +
    '(?:existing|pull|tls)_secrets?|(?:public|partition|sort|foreign|cache|topology|idempotency|object|row|get)_?key',
);

const levels: readonly (readonly [Secrecy, RegExp])[] = [
  ['password', /(?:pass_?(?:w(?:or)?d|phrase|code)|pwd|pswd?|._pass|_(?:root|bind)?pw|masterauth)$/],
  ['password', lastWordOf('(?:seed|recovery|secret|backup)_?phrase|mnemonic|(?:security|secret)_?answer')],
  ['password', lastWordOf('passwort|kennwort|senha|contrasena|mot_de_passe')],
  ['password', /(?:store|key|require|ssh|db|smtp|admin|user|root|bind)pass$|_pass(?:in|out)$|_user_info$/],
  [
    'secret',
    /(?:secret|token|credentials?|authorization|cookie|_psk|_secret_id|_key_(?:base|data))$|_(?:account_key|password)_/,
  ],
  ['secret', /(?:api|access|secret|private|account|signing|licen[cs]e|encryption|master|shared|auth|app)_?key$/],
  ['secret', /_(?:recovery|backup|t?otp|mfa)_?codes?$/],
  ['secret', /(?:basic|digest)_?auth_users$/],
  ['likely', /passw(?:or)?d|_(?:secrets?|token|api_?keys?)(?:_|$)|..key$|(?:jsession|phpsess)id$/],
  ['likely', lastWordOf('pass|auth|creds|sig|signature|salt|pepper|jwt|hmac|bearer')],
  ['possible', lastWordOf('keys?|tokens|session|session_?id|sid')],
];

/** `dbPassword2` becomes `_db_password`. */
const wordsOf = (name: string): string =>
  `_${name.slice(-100).replace(/([a-z\d])(?=[A-Z])/g, '$1_')}`
    .toLowerCase()
    .replace(/[^a-z]+/g, '_')
    .replace(/_$/, '');

export function secrecyOf(name: string): Secrecy {
  const words = wordsOf(name);
  if (describing.test(words)) return 'none';
  if (/^[A-Z\d_]+_KEY$/.test(name)) return 'secret';
  return levels.find(([, pattern]) => pattern.test(words))?.[0] ?? 'none';
}

const secretWord =
  /secret|token|credential|authorization|cookie|passphrase|_(?:pass|pwd?|auth|salt|dsn|key|sig)(?:_|$)/;

/** Whether a setting of this name is hidden whatever its value. Configuration holds no prose, so a hint is enough. */
export function isSecretSetting(name: string): boolean {
  if (!settingStem.test(name)) return false;
  const words = wordsOf(name);
  return !describing.test(words) && (secretWord.test(words) || !['none', 'possible'].includes(secrecyOf(name)));
}

const settingStem = new RegExp(`${secretStems}|dsn`, 'i');

/** nginx passes requests on with these. In upper case, or with `=`, such a name may well hold a password. */
export const upstreamDirective = /^(?:proxy|fastcgi|uwsgi|scgi|grpc|memcached)_pass$/;
