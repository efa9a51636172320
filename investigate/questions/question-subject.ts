import { isCommonWord } from '../../views/query/names.ts';

/** Phrases that precede the subject of a question. */
const lead =
  /(?:\bwhy (?:is|are|was|were|does|do|did|has|have|can|cannot|ca|wo|will)(?:n['’]t)?|^(?:is|are)|\bhow (?:is|are)|\b(?:wrong|up|happening|happened|matter|going on) (?:with|to|in)|\b(?:status|state|health|logs?|events?) (?:of|for|from)|\b(?:what|me) about|\b(?:reach|diagnose|investigate|explain|check))\s+(?=(.*))/gi;
/** Filler between the leading phrase and the name: `the new version of`, `the pods in namespace`. */
const filler =
  /^(?:(?:the|my|our|new|latest|version|pods?|deployment|statefulset|daemonset|service|ingress|cronjob|job|pvc|node|namespace|workload|app|queue)\s+(?:(?:of|in)\s+)?)*/i;
/**
 * Words that typically follow a name in a question, such as `slow` in "why is web slow". They confirm that the previous
 * word is a name.
 */
const predicate =
  /^\s+(?:not|no|so|still|always|never|keeps?|gets?|from|in|on|slow|late|down|up|ok|okay|healthy|broken|stuck|unready|unavailable|unhealthy|fail|crash|restart|time|return|produce|serve|have|\w+ing)\b/i;

/** The word that a question uses as a name, whether or not such an entity exists; null if there is none. */
export function questionSubject(question: string, tokens: readonly string[]): string | null {
  // In a Korean question, only names and technical terms use Latin letters.
  if (/\p{Script=Hangul}/u.test(question)) return tokens.find((word) => !isCommonWord(word)) ?? null;
  return [...question.matchAll(lead)].map(([, after]) => nameAtStart(after!)).find((name) => name !== null) ?? null;
}

function nameAtStart(after: string): string | null {
  const rest = after.replace(filler, '');
  const [, word, next = ''] = /^([a-z](?:[\w./-]*\w)?)(.*)/i.exec(rest) ?? [];
  if (word === undefined || isCommonWord(word)) return null;
  // The word after a resource kind may be a verb ("pods restart") or a name ("pod web"). It counts as a name only if a
  // word such as `slow` or `down` follows.
  const followsKind = /(?<!\b(?:the|my|our|of|in|namespace))\s+$/i.test(after.slice(0, after.length - rest.length));
  const isName = /[-/.]/.test(word)
    ? !followsKind || !/(ing|ed)$/.test(word)
    : !followsKind || (predicate.test(next) && !/(ing|ed)$/.test(word));
  return isName ? word : null;
}
