import { stringify } from 'yaml';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { expandedPolicyOf } from '../../policy/expand-preset.ts';
import type { Policy } from '../../policy/policy.ts';

/** A key that differs between two policy files. The values are YAML; null if the file does not have the key. */
export interface PolicySettingChange {
  readonly key: string;
  readonly was: string | null;
  readonly value: string | null;
}

/** Every difference except comments, layout and the order of rules. It reads the files, so it misses no key. */
export function changedPolicySettings(before: Policy, after: Policy): PolicySettingChange[] {
  return differences(settingsOf(before), settingsOf(after), []);
}

function settingsOf({ text }: Policy): object {
  const file = expandedPolicyOf(text);
  return {
    ...file,
    rules: Object.fromEntries(file.rules.map(({ id, ...rule }) => [id, rule])),
    tests: Object.fromEntries((file.tests ?? []).map((test, index) => [index + 1, test])),
  };
}

function differences(before: unknown, after: unknown, path: readonly string[]): PolicySettingChange[] {
  if (isPlainMap(before) && isPlainMap(after)) {
    const [old, next] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
    return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) =>
      differences(old.get(key), next.get(key), [...path, key]),
    );
  }
  const [was, value] = [oneLine(before), oneLine(after)];
  return was === value ? [] : [{ key: path.join('.'), was, value }];
}

function oneLine(value: unknown): string | null {
  if (value === undefined) return null;
  return stringify(value, { collectionStyle: 'flow', blockQuote: false, lineWidth: 0 }).trim().replace(/\n\s*/g, ' ');
}
