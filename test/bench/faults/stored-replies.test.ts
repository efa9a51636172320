import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readBriefReply, replyFields } from '../../../agent/plan/model/reply.ts';
import type { LanguageModelRequest } from '../../../agent/ports.ts';
import { exchangeFiles, replyTextOf } from '../../../bench/faults/briefs/replies.ts';
import type { BriefQuestion } from '../../../model/plans/brief.ts';

const api = { kind: 'workload', id: 'api' } as const;

const questionWith = ([restart, handOver]: readonly [string, string]): BriefQuestion => ({
  incidentId: 'INC-0001',
  menu: [
    { id: restart, action: 'restart', target: api, value: null },
    { id: handOver, action: 'hand-over', target: null, value: null },
  ],
  subjects: [api],
  isPredicted: false,
  inspects: true,
});

const replyWith = ([restart, handOver]: readonly [string, string]) => ({
  harmed: true,
  lines: [3],
  cause: 'It is converting its data.',
  culprit: 'api',
  choices: [handOver],
  harmful: [{ entry: restart, why: 'It would begin again.' }],
  risk: 'An interruption corrupts the data.',
  fix: 'Convert in the background.',
});

test('a stored reply keeps every field, and reads the same when the menu is numbered differently', () => {
  const path = mkdtempSync(join(tmpdir(), 'replies-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const [then, now] = [
    ['M1', 'M2'],
    ['M7', 'M1'],
  ] as const;
  expect(Object.keys(replyWith(then)).sort()).toEqual([...replyFields, 'risk'].sort());
  writeFileSync(join(path, 'case.reply.json'), JSON.stringify(replyWith(then)));
  const stored = exchangeFiles({ path, waits: false }, 'case', {} as LanguageModelRequest, questionWith(then));
  const text = replyTextOf(JSON.parse(JSON.stringify(stored)), questionWith(now));
  expect(JSON.parse(text)).toEqual(replyWith(now));
  expect(readBriefReply(text, questionWith(now))).toMatchObject({ advice: { namesRisk: true } });
});
