import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  emptyJournalHead,
  journalGenesisHash,
  journalRowHash,
  sealJournalRows,
} from '../../../agent/knowledge/hash-chain.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { testControlRecord } from './records.ts';

test('canonical text does not depend on the order of keys', () => {
  expect(canonicalJson({ b: [1, { d: 'x', c: null }], a: undefined })).toBe('{"b":[1,{"c":null,"d":"x"}]}');
});

test('canonical text reads back as the same value', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(JSON.parse(canonicalJson(value))).toEqual(JSON.parse(JSON.stringify(value)));
    }),
  );
});

test('canonical text is the same after a round trip', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const text = canonicalJson(value);
      expect(canonicalJson(JSON.parse(text))).toBe(text);
    }),
  );
});

test("a row's hash covers every part of the row", () => {
  const hash = journalRowHash(journalGenesisHash, 1, 1_000, '{"a":1}');
  expect(journalRowHash(journalGenesisHash, 1, 1_000, '{"a":1}')).toBe(hash);
  const others = [
    journalRowHash('1'.repeat(64), 1, 1_000, '{"a":1}'),
    journalRowHash(journalGenesisHash, 2, 1_000, '{"a":1}'),
    journalRowHash(journalGenesisHash, 1, 1_001, '{"a":1}'),
    journalRowHash(journalGenesisHash, 1, 1_000, '{"a":2}'),
  ];
  expect(new Set([hash, ...others]).size).toBe(5);
});

test('rows of one commit are chained to each other and to the previous head', () => {
  const rows = sealJournalRows(emptyJournalHead, 5, [testControlRecord('a'), testControlRecord('b')]).map(
    ({ row }) => row,
  );
  expect(rows.map(({ seq, prevHash }) => [seq, prevHash])).toEqual([
    [1, journalGenesisHash],
    [2, rows[0]?.hash],
  ]);
});
