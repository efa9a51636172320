import { redactText } from '../../../agent/knowledge/redact.ts';
import { privateKey } from '../../../model/secret-patterns.ts';

/** Forms that commands and prose have, and logs do not. */
const forms = [
  /(--[\w-]{0,20}(?:password|passwd|pass|token|secret|api-?key)[ =]+)(?:"[^"]*"|'[^']*'|[^\s`]+)/gi,
  /((?:\s-u|--user)[ =]?['"]?[^\s:]{1,64}:)[^\s`'"]+/g,
  /(\b(?:mysql\w*|mongo\w*|sshpass|login)\b[^\n]{0,200}?\s-p ?|\bredis-cli\b[^\n]{0,200}?\s-a )[^\s`]+/g,
  /((?:password|passphrase|token|secret|api key)(?: is| to| with)? [`'"]|(?:password|passphrase|token|secret|api key) (?:is |to )?(?=\S*\d)|비밀번호[는:]? ?(?=[`!-~]))`?[^\s`'"]+/gi,
  /(\b[A-Z_]{0,40}(?:PASS|KEY|SECRET|TOKEN|AUTH)[A-Z_]{0,40}=)(?:"[^"]*"|'[^']*'|[^\s`]+)/g,
  /(https:\/\/(?:hooks\.slack\.com|discord\.com\/api\/webhooks)\/)[^\s`'")]+/g,
];

/** Text of a runbook as it may reach a model, a page or a draft. */
export function withoutSecrets(text: string, lengthMax: number): string {
  const clean = forms
    .reduce((left, form) => left.replace(form, '$1[secret]'), redactText(text.slice(0, 8_000)))
    .replace(/\s+/g, ' ');
  return clean.length > lengthMax ? `${clean.slice(0, lengthMax - 1)}…` : clean;
}

/** A private key spans lines, which are judged one by one. */
export function withoutPrivateKeys(text: string): string {
  return text.replace(privateKey.find, (found) => `[key]${found.replace(/[^\r\n]/g, '')}`);
}
