export interface Pattern {
  readonly label: string;
  readonly find: RegExp;
  readonly put?: string;
}

/**
 * In this order: the more specific first. Formats after the vendors' own pages and RFC 7519 (tokens), RFC 3986 (userinfo).
 * What may be long is looked for only from the beginning of a word, or a word of 100,000 letters is read 100,000 times.
 */
export const secretPatterns: readonly Pattern[] = [
  { label: 'key', find: /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g },
  {
    label: 'token',
    find: /(?<![\w-])(?=[\w-]+\.[\w-]{4,}\.)([\w-]*?)\beyJ[\w-]{8,}\.[\w-]{4,}\.[\w-]*/g,
    put: '$1[token]',
  },
  {
    label: 'token',
    find: /\b(?:gh[pousr]_|github_pat_|glpat-|xox[abeoprs]-|xapp-|sk-|sk_live_|rk_live_|npm_|hvs\.)[\w-]{10,}/g,
  },
  { label: 'key', find: /\b(?:AKIA|ASIA)[0-9A-Z]{16}\b/g },
  { label: 'key', find: /\bAIza[\w-]{30,}/g },
  { label: 'secret', find: /(:\/\/)[^\s/:@]+:[^\s/@]+(?=@)/g, put: '$1[secret]' },
  {
    label: 'secret',
    find: /\b((?:proxy-)?authorization["']?\s*[:=]\s*["']?)(?:(?:bearer|basic|token)\s+)?[^\s"',;]+/gi,
    put: '$1[secret]',
  },
  { label: 'token', find: /\b(bearer\s+)[\w.~+/-]{8,}=*/gi, put: '$1[token]' },
  {
    label: 'secret',
    find: /((?:password|passwd|pwd|secret|token|api[_-]?key|access[_-]?key|private[_-]?key|credentials?)["']?\s*[:=]\s*)(?:"[^"]*"|'[^']*'|[^\s"',;&]+)/gi,
    put: '$1[secret]',
  },
];

export function withoutSecrets(text: string): string {
  return secretPatterns.reduce((clean, { label, find, put }) => clean.replace(find, put ?? `[${label}]`), text);
}
