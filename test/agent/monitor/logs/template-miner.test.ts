import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { hasUnmaskedNumber, NumberInsensitiveLineIndex } from '../../../../agent/monitor/logs/digit-blind-index.ts';
import { maskLogLine } from '../../../../agent/monitor/logs/mask.ts';
import { defaultTemplateMinerSettings, TemplateMiner } from '../../../../agent/monitor/logs/template-miner.ts';

function templatesOf(lines: readonly string[], settings = defaultTemplateMinerSettings): string[] {
  const miner = new TemplateMiner(settings);
  const handles = lines.map((line) => miner.add(line));
  return handles.map((handle) => miner.templateOf(handle));
}

describe('masking by value pattern', () => {
  test.each([
    ['took 35 ms for 12.5 requests', 'took <*> ms for <*> requests'],
    ['connect to 10.2.3.4:8080 failed', 'connect to <*>:<*> failed'],
    ['closed by www.example.org:443', 'closed by <*>:<*>'],
    ['cannot read /var/lib/app/data.bin', 'cannot read <*>'],
    ['block blk_-1727475099218615100 is gone', 'block <*> is gone'],
    ['wrote core.2605', 'wrote core.<*>'],
    ['worker-12 freed 7689K(7936K)', 'worker-<*> freed <*>(<*>)'],
    ['leader=true epoch=0x1f', 'leader=<*> epoch=<*>'],
    ['deleted 1 2 3 4 5', 'deleted <*>'],
    ['init2() is called', 'init2() is called'],
    ['4711:(3) came back', '<*>:(<*>) came back'],
    ['loaded C:\\Windows\\core.dll from cache', 'loaded <*> from cache'],
    ['주문 35건을 10.2.3.4에서 받음', '주문 <*>건을 <*>에서 받음'],
    ['连接10.2.3.4失败，重试3次', '连接<*>失败，重试<*>次'],
    ['msg="cache is cold" user="Ann Lee" took=1m3.5s', 'msg="cache is cold" user="<*>" took=<*>'],
    ['{"msg":"paid","user":"ann","cents":35}', '{"msg":"paid","user":"<*>","cents":<*>}'],
    ['fe80::1c2:ab [10/Oct/2025:13:55:36 +0900] GET', '<*> [<*>:<*>:<*>] GET'],
    ['\u001b[31mmail\u001b[0m to ann@example.org with k3x9q7zt2', 'mail to <*> with <*>'],
    ['{\n  "state": 3\n}', '{ "state": <*> }'],
  ])('%s', (line, template) => {
    expect(maskLogLine(line)).toBe(template);
  });

  test('a very long line is truncated, and an empty line gives an empty template', () => {
    expect(maskLogLine('a '.repeat(1_000_000)).length).toBeLessThan(5000);
    expect(maskLogLine('')).toBe('');
  });
});

describe('token positions that turn out to be variable', () => {
  test('three users in the same message make the user a variable, also in earlier lines', () => {
    const lines = ['ann', 'bob', 'eve'].map((user) => `session closed for user ${user}`);
    expect(new Set(templatesOf(lines))).toEqual(new Set(['session closed for user <*>']));
  });

  test('positions that vary together become variables together, even if no lines differ in only one word', () => {
    const names = ['mail', 'safari', 'chrome', 'agent', 'helper', 'dock', 'finder', 'spotlight'];
    const lines = names.map((name, i) => `sandbox: ${name} denied lookup of ${names[(i + 3) % 8]}`);
    expect(new Set(templatesOf(lines))).toEqual(new Set(['sandbox: <*> denied lookup of <*>']));
  });

  test('messages of the same length with little in common stay separate', () => {
    const lines = ['fan speed low', 'disk space gone', 'link error seen', 'node state down', 'port count odd'];
    expect(new Set(templatesOf(lines)).size).toBe(5);
  });

  test('a numbered first word is variable, a first word without a number is the name of the event', () => {
    const numbered = ['cpu0', 'cpu1', 'cpu2'].map((cpu) => `${cpu}: temperature above the threshold`);
    expect(new Set(templatesOf(numbered)).size).toBe(1);
    const named = ['disk', 'core', 'fan'].map((part) => `${part}: temperature above the threshold`);
    expect(new Set(templatesOf(named)).size).toBe(3);
  });

  test.each([
    ['사용자 <*> 로그인 실패', ['김민준', '이서연', '박지호']],
    ['сеанс пользователя <*> закрыт', ['Анна', 'Борис', 'Вера']],
    ['Sitzung von <*> beendet', ['Jürgen', 'Zoë', 'Björn']],
  ])('words of other languages become variable: %s', (template, names) => {
    expect(new Set(templatesOf(names.map((name) => template.replace('<*>', name))))).toEqual(new Set([template]));
  });

  test('stack traces are distinguished by the exception, not by their frames', () => {
    const trace = (thrown: string, frames: number) =>
      `order 7 failed\n${thrown}${'\n\tat a.B.run(B.java:3)'.repeat(frames)}`;
    expect(
      templatesOf([trace('IOException: closed', 1), trace('IOException: closed', 9), trace('OutOfMemoryError', 1)]),
    ).toEqual([
      'order <*> failed IOException: closed',
      'order <*> failed IOException: closed',
      'order <*> failed OutOfMemoryError',
    ]);
  });

  test.each([
    ['peers 1, 2 are gone', 'peers 3 (10.0.0.3) are gone'],
    ['seat booked from=seoul to=busan', 'seat booked from=daegu to=ulsan'],
    ['stops [seoul, busan]', 'stops [daegu, ulsan, suwon]'],
  ])('%s and %s share a template', (...lines) => {
    expect(new Set(templatesOf(lines)).size).toBe(1);
  });

  test.each([
    ['wrote <*> bytes in <*>', 'wrote 1190 bytes in 950 ms', 'wrote 7 bytes in 1 second'],
    ['wrote <*> bytes <*> in <*>', 'wrote 1190 bytes (1.16 KB) in <1 sec', 'wrote 7 bytes in 00:02'],
    ['lock=<*>, owner=<*>', 'lock=7, owner=WorkSource{1000}', 'lock=8, owner=null'],
    ['call from <*> (<*>) ended', 'call from 10.0.0.1 () ended', 'call from 10.0.0.2 (a.example.org) ended'],
    ['index "<*>" on "<*>" built', 'index "by_name" on "users" built', 'index "by_day" on "orders" built'],
    ['set up <*> (<*>)', 'set up libc6:amd64 (2.36)', 'set up python3.11 (1:3.11)'],
    ['left by <*> on <*>', 'left by ann on tty1', 'left by bob on tty1', 'left by eve on tty1', 'left by ann on tty2'],
    ['cannot enter <*>', 'cannot enter home', 'cannot enter /srv'],
  ])('a template is what its lines have in common, in whichever order they come: %s', (template, ...lines) => {
    expect(new Set([...templatesOf(lines), ...templatesOf(lines.toReversed())])).toEqual(new Set([template]));
  });

  test.each([
    ['job 7 started', 'job 7 finished', 'job 7 failed', 'job 7 4711'],
    ['node 7', 'node 7 down'],
    ['{"event":"login","ms":7}', '{"event":"timeout","ms":9}'],
    ['got java.io.IOException', 'got java.net.SocketException'],
    ['db 连接失败', 'db 连接成功', 'db 正在重试', 'db 7'],
  ])('words that name the event are not masked: %s, %s', (...lines) => {
    expect(new Set(templatesOf(lines)).size).toBe(lines.length);
  });

  test('two messages that differ in a plain word stay separate', () => {
    expect(templatesOf(['disk is full', 'disk is empty'])).toEqual(['disk is full', 'disk is empty']);
  });

  test('upper-case states stay separate, unlike user names', () => {
    const lines = ['NEW', 'READY', 'RUNNING', 'DONE'].map((state) => `task went to ${state}`);
    expect(new Set(templatesOf(lines)).size).toBe(4);
  });

  test('lines beyond the limit on distinct forms share one template', () => {
    const letters = ['alpha beta', 'gamma', 'delta one two', 'omega', 'kappa'];
    const templates = templatesOf(letters, { ...defaultTemplateMinerSettings, maxForms: 2 });
    expect(new Set(templates.slice(2)).size).toBe(1);
    expect(templates.slice(0, 2)).toEqual(letters.slice(0, 2));
  });
});

describe('lines that differ in their numbers alone', () => {
  test.each([
    ['took 35 ms', 'took 71 ms', true],
    ['took 35 ms', 'took 351 ms', false],
    ['ssh2 on port 22', 'ssh2 on port 81', true],
    ['ssh2 on port 22', 'ssh1 on port 22', false],
    ['flags 0x15', 'flags 3x15', false],
    ['took 35 ms', 'took 35 us', false],
  ])('%s and %s: %s', (line, other, same) => {
    const index = new NumberInsensitiveLineIndex();
    index.keep(line, 7);
    expect(index.find(line)).toBe(7);
    expect(index.find(other)).toBe(same ? 7 : -1);
  });

  test('match in the index only if masking would give the same result', async () => {
    const token = fc.constantFrom(
      '7',
      '42',
      '0x1f',
      '3x4',
      'ssh2',
      'a1b2c3',
      '10.0.0.1',
      'x=5',
      'f3(',
      '64bit',
      'disk',
      '1-2',
      '#9',
    );
    const line = fc.array(token, { minLength: 1, maxLength: 5 }).map((parts) => parts.join(' '));
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 40 }), (lines) => {
        const index = new NumberInsensitiveLineIndex();
        lines.forEach((text, at) => {
          const form = maskLogLine(text);
          const found = index.find(text);
          if (found >= 0) expect(maskLogLine(lines[found]!)).toBe(form);
          else if (!hasUnmaskedNumber(form)) index.keep(text, at);
        });
      }),
      { numRuns: 60, seed: 3 },
    );
  });
});
