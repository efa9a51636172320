import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseConfig } from '../../config/config.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';

const folder = join(import.meta.dirname, 'homeostat');

/** Expected errors for each invalid file: code, line and column, and text that the message or hint must contain. */
const expected: Readonly<Record<string, readonly (readonly [code: string, at: string, says: string])[]>> = {
  'alias-bomb.yaml': [['CONFIG_ALIASES', '1:1', 'aliases']],
  'duplicate-key.yaml': [['CONFIG_SYNTAX', '2:1', 'unique']],
  'empty.yaml': [['CONFIG_VALUE', '1:1', 'it is empty']],
  'keep-too-short.yaml': [['CONFIG_VALUE', '4:16', 'at least 90d']],
  'llm-key-in-file.yaml': [
    ['CONFIG_VALUE', '4:17', 'http'],
    ['CONFIG_UNKNOWN_KEY', '4:43', 'apiKeyFile'],
  ],
  'missing-cluster.yaml': [['CONFIG_MISSING', '1:1', 'cluster']],
  'namesakes.yaml': [
    ['CONFIG_VALUE', '6:5', 'also named west'],
    ['CONFIG_VALUE', '7:5', 'also named sim'],
  ],
  'name-of-a-kind.yaml': [
    ['CONFIG_VALUE', '4:24', 'choose another'],
    ['CONFIG_VALUE', '5:24', 'letters, digits'],
  ],
  'nats-list.yaml': [['CONFIG_VALUE', '3:39', 'a mapping']],
  'no-integration.yaml': [['CONFIG_VALUE', '3:15', 'it is empty']],
  'not-a-map.yaml': [['CONFIG_VALUE', '1:1', 'a mapping']],
  'port-out-of-range.yaml': [['CONFIG_VALUE', '4:14', '65535']],
  'shape-and-meaning.yaml': [
    ['CONFIG_VALUE', '3:44', 'string'],
    ['CONFIG_UNKNOWN_KEY', '3:47', 'known keys: kind, name, socketPath, label'],
    ['CONFIG_VALUE', '3:71', 'one of: docker, '],
    ['CONFIG_VALUE', '5:5', 'exactly one of `below` and `above`'],
    ['CONFIG_VALUE', '6:21', 'did you mean queue?'],
    ['CONFIG_VALUE', '10:16', '99%'],
    ['CONFIG_VALUE', '11:13', 'unit'],
    ['CONFIG_UNKNOWN_KEY', '12:8', 'did you mean port?'],
  ],
  'slo-no-bound.yaml': [['CONFIG_VALUE', '5:5', 'exactly one of `below` and `above`']],
  'slo-units.yaml': [
    ['CONFIG_VALUE', '9:16', '99%'],
    ['CONFIG_VALUE', '10:13', 'unit'],
  ],
  'slo-unknown-kind.yaml': [['CONFIG_VALUE', '6:21', 'queue']],
  'syntax.yaml': [['CONFIG_SYNTAX', '3:1', '']],
  'unknown-key.yaml': [['CONFIG_UNKNOWN_KEY', '4:1', 'did you mean policy?']],
  'unknown-kind.yaml': [
    ['CONFIG_VALUE', '4:11', 'did you mean docker?'],
    ['CONFIG_MISSING', '5:5', 'one of: docker, '],
  ],
  'unknown-nested-key.yaml': [
    ['CONFIG_UNKNOWN_KEY', '2:21', 'known keys: id'],
    ['CONFIG_UNKNOWN_KEY', '5:5', 'socketPath'],
    ['CONFIG_UNKNOWN_KEY', '6:5', 'known keys: kind, name, socketPath, label'],
  ],
  'unknown-preset.yaml': [['CONFIG_VALUE', '3:37', 'stream-small']],
  'wrong-version.yaml': [['CONFIG_VALUE', '1:10', '1']],
};

test('the invalid files and the expectations match one to one', () => {
  expect(Object.keys(expected).toSorted()).toEqual(readdirSync(folder).toSorted());
});

test.each(Object.keys(expected))('reports the errors in %s, with line and hint', (name) => {
  const file = join(folder, name);
  const parsed = parseConfig(readFileSync(file, 'utf8'), file, { kinds: builtInIntegrations });
  const problems = parsed.ok ? [] : parsed.problems;
  expect(problems.map(({ code, where }) => [code, where])).toEqual(
    expected[name]!.map(([code, at]) => [code, `${file}:${at}`]),
  );
  for (const [index, [, , expectedText]] of expected[name]!.entries()) {
    expect(`${problems[index]!.message} ${problems[index]!.hint}`).toContain(expectedText);
    expect(problems[index]!.hint).toBeTruthy();
  }
});
