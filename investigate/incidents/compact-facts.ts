import type { ToolFact } from '../../model/investigation/investigation.ts';

/** The text of these facts says all that their id does. */
const selfDescribing = /^(series|signal|dependency):/;
/** Fewer repeated words are context for those that differ. */
const repeatedWordsMin = 3;

/**
 * Shortens the facts in a message to the model, which every later turn sends again. It takes the serialized message,
 * so that redaction and the check for injections have seen each fact whole.
 */
export function withCompactFacts(message: string): string {
  const earlier: string[] = [];
  // An engine reports one event for a pod, for its workload, and with the workload's object.
  const isNew = ({ id, text }: ToolFact) => {
    if (id.includes(':events:') && earlier.some((other) => other.includes(text))) return false;
    if (id.includes(':events:workload/') || id.startsWith('object:')) earlier.push(text);
    return true;
  };
  return JSON.stringify(JSON.parse(message), (key, value) =>
    key === 'facts' ? (value as ToolFact[]).filter(isNew).map(pairOf) : value,
  );
}

function pairOf({ id, text }: ToolFact, index: number, facts: readonly ToolFact[]): [string, string] {
  const source = id.replace(/#\d+$/, '');
  const isImplied = selfDescribing.test(id) || facts[index - 1]?.id.startsWith(`${source}#`);
  return [isImplied ? id.slice(source.length) : id, id.startsWith('log:') ? shortLogLine(text) : text];
}

/** Drops nanoseconds, and what the oldest of similar lines shares with the newest. */
function shortLogLine(text: string): string {
  const line = text.replace(/(T\d\d:\d\d:\d\d\.\d{3})\d+Z/g, '$1Z');
  const [, newest = '', count, oldest, end] = /^(.*)( \(newest of \d+ similar; oldest: )(.*?)(\)?)$/.exec(line) ?? [];
  if (oldest === undefined) return line;
  const [known, words] = [newest.split(' '), oldest.split(' ')];
  const kept: string[] = [];
  for (let from = 0, at = 0; at <= words.length; at++) {
    if (at < words.length && words[at] === known[at]) continue;
    kept.push(...(at - from < repeatedWordsMin ? words.slice(from, at) : ['…']), ...words.slice(at, at + 1));
    from = at + 1;
  }
  return `${newest}${count}${kept.join(' ')}${end}`;
}
