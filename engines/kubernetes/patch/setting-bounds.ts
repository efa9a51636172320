import { phrase } from '../../../model/messages/language.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { withoutConfigSecrets } from '../../../model/secrets/secret-patterns.ts';
import { locateFields } from '../conditions/field-paths.ts';
import type { PatchToJudge } from './changed-values.ts';
import { hasNewOutsideAddress } from './outside-addresses.ts';

/* Bounds on one named value: a variable, or an entry of a ConfigMap. */

export const settingProblems = {
  executed: phrase('it may be executed, or decide which code is loaded'),
  credential: phrase('it may set credentials or authentication'),
  expanded: phrase('a command or probe expands it'),
  address: phrase('it has a new address that is no Service of the cluster'),
  long: phrase('only a value of up to 1,000 printable characters can be patched'),
};

const valueCharsMax = 1_000;
const loaderName =
  /^_(ld|dyld|bash|git|npm|pip|gem|bundle|lua|erl|cor|coreclr|glibc|gconv|openssl|perl[a-z]*|ruby[a-z]*|python(?!unbuffered|dontwrite)[a-z]*)_|^_(path|env|home|ifs|ps|shell|shellopts|zdotdir|phprc|pager|editor|browser|hostaliases)_$|(class|node_|lib_?|library_|loader_|loc|nls)path_|(options|opts?|flags)_|^_(godebug|lessopen|xdg|flask_debug)_|_(args|arguments|cmd|commands?|script|exec|eval|entrypoint|hooks?|plugins?|modules?|preload|image|bin|binary|class|jar|sql|cron|crontab|java_home|php_ini|flask_app|application_json)_|_(sh|bash|py|js|mjs|cjs|ts|rb|pl|php|lua|groovy|so)_$/;
const securityWord =
  /auth|passw|secret|credential|insecure|security|anonymous|sslmode|verify|(proxy|user)_$|_(m?tls|ssl|https_only|mfa|otp|grant|protected|ssh|sasl|jaas|jwt|jwks|oidc|saml|sso|ldap|acl|rbac|hba|cors|csrf|ca|certs?|trust|trusted|issuer|login|admins?|roles?|users?|username|allow|allowed|allowlist|whitelist|deny|kubeconfig)_/;
const executedText =
  /[`|]|\$[({A-Z]|;[ \t]*[a-z/]+ +[-/]|&&|#!|\{\{|<[%?]|<script|-javaagent|--(require|import)\b|(^|[\s;/])((ba)?sh|curl|wget)\s/;

/** `dbPassword2` becomes `_db_password_`. */
export const wordsOf = (text: string): string =>
  `_${text.replace(/([a-z])(?=[A-Z])/g, '$1_')}_`.toLowerCase().replace(/[^a-z]+/g, '_');

export function problemOfName(name: string): string | null {
  // `USER_SERVICE_URL` and `SQL_HOST` only say where another service is.
  const words = wordsOf(name).replace(/_(users?|admin|image|sql)(?=_(service_|(host|port)_$))/, '');
  if (loaderName.test(words) || !/^[\w.-]+$/.test(name)) return settingProblems.executed;
  return isSecretSetting(name) || securityWord.test(words) ? settingProblems.credential : null;
}

/** A number such as `MAX_USERS` or `max_allowed_packet`, whose name only sounds like access control or code. */
export function isCount(name: string, value: string): boolean {
  const words = wordsOf(name);
  const isAmount = words.endsWith('_packet_')
    ? /^[1-9]\d{0,11}[kmg]?$/i.test(value)
    : /^[1-9]\d{0,11}$/.test(value) && /_(max_users|partitions|connections|threads|workers)_$/.test(words);
  return isAmount && problemOfName(words.replace(/_(users?|allowed|sql|image)(?=_)/g, '')) === null;
}

/** @param lines further text that may be run, such as mounted scripts */
export function isExpandedIn(container: object, name: string, lines: readonly string[]): boolean {
  const run = ['command|args|lifecycle', 'readinessProbe|livenessProbe|startupProbe.exec'];
  const text = JSON.stringify([lines, run.flatMap((path) => locateFields(container, path).map(({ value }) => value))]);
  const expanded = new Set(text.matchAll(/\$[({]?[!#]?(\w+)|\$\(([\w.-]+)\)/g).map(([, plain, kube]) => plain ?? kube));
  // A variable passes its role on to those that it refers to, and refers only to earlier ones.
  for (const { value, parent } of locateFields(container, 'env.value').toReversed())
    if (expanded.has(`${parent.name}`) || problemOfName(`${parent.name}`) !== null)
      for (const [, inner] of `${value}`.matchAll(/\$\(([\w.-]+)\)/g)) expanded.add(inner);
  return expanded.has(name) || text.includes(`$(${name})`);
}

export function problemOfValue(name: string, was: string, is: string, patch: PatchToJudge): string | null {
  if (Math.max(was.length, is.length) > valueCharsMax || /(?![\n\t\r])\p{C}/u.test(is)) return settingProblems.long;
  if ([was, is].some((text) => withoutConfigSecrets(text) !== text) || /\[(secret|ip|email)\]|secret~/.test(is))
    return settingProblems.credential;
  if (executedText.test(is) || was.startsWith('#!')) return settingProblems.executed;
  // In a file, the section above a changed line gives it its meaning, so every key counts.
  const keys = `${was}\n${is}`.matchAll(
    /([\w.-]+)["']?[ \t]*(?:=|:(?![/\d])|[{\]>])|^[ \t]*([\w.-]+(?=[ \t]+\S)|(?:skip|no|disable)[-_][\w-]+)/gm,
  );
  const problem = keys.map(([, assigned, first]) => problemOfName(`file_${assigned ?? first}`)).find(Boolean);
  if (problem) return problem;
  return hasNewOutsideAddress(name, is, patch) ? settingProblems.address : null;
}
