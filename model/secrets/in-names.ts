import { jwtPattern, privateKeyPattern } from './shapes.ts';

/**
 * The secrets that are replaced in entity names; the first group is the text before the secret. Stored holds and plans
 * refer to the resulting names, so a change to this list would detach them from their entities.
 */
const patterns = [
  privateKeyPattern,
  jwtPattern,
  /()\b(?:gh[pousr]_|github_pat_|glpat-|xox[abeoprs]-|xapp-|sk-|[sr]k_live_|npm_|hvs\.)[\w-]{10,}/g,
  /()\b(?:AKIA|ASIA)[0-9A-Z]{16}\b/g,
  /()\bAIza[\w-]{30,}/g,
  /(:\/\/)[^\s/:@]*:[^\s/@]+(?=@)/g,
  /((?:^|[\s="'])[\w.-]{1,64}:)[^\s@]{1,200}(?=@(?:tcp|unix)\()/g,
  /\b((?:proxy-)?authorization["']?\s*[:=]\s*["']?)(?:(?:bearer|basic|token)\s+)?[^\s"',;]+/gi,
  /\b(bearer\s+)[\w.~+/-]{8,}=*/gi,
  /((?:password|passwd|pwd|secret|token|api[_-]?key|access[_-]?key|private[_-]?key|credentials?)["']?\s*[:=]\s*)(?:"[^"]*"|'[^']*'|[^\s"',;&]+)/gi,
];

/** Ports (`token:8080`), what is hidden already, and plain words after a vendor's key prefix (`sk-orders-worker-1`). */
const harmless = /^(?:\d{1,5}|\[secret\])$|^(?:sk|xapp)-(?!.*[a-z0-9]{16})/i;

/** Replaces each secret in an entity name with a placeholder. Addresses are left unchanged. */
export function redactName(name: string, placeholderFor: (secret: string) => string): string {
  const replace = (found: string, lead: string) => {
    const secret = found.slice(lead.length);
    return harmless.test(secret) ? found : lead + placeholderFor(secret);
  };
  return patterns.reduce((clean, pattern) => clean.replace(pattern, replace), name);
}
