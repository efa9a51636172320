import { isMap, isNode, parseDocument } from 'yaml';
import { keyOf } from './old-form.ts';

/** The text of a playbook without the deprecated `drill.every`; null where it has none. */
export function withoutDrillEvery(text: string): string | null {
  const document = parseDocument(text);
  const drill = document.errors.length === 0 ? document.get('drill') : null;
  const pair = isMap(drill) ? drill.items.find((item) => keyOf(item) === 'every') : undefined;
  if (!isMap(drill) || !isNode(pair?.key) || !isNode(pair.value)) return null;
  const [before, after] = [text.slice(0, pair.key.range![0]), text.slice(pair.value.range![1])];
  if (drill.flow !== true) {
    const isAlone = /^[ \t]*(\r?\n|$)/.test(after);
    return isAlone ? before.replace(/[ \t]*$/, '') + after.replace(/^.*\r?\n?/, '') : before + after.trimStart();
  }
  return pair === drill.items[0] ? before + after.replace(/^\s*,\s*/, '') : before.replace(/,\s*$/, '') + after;
}
