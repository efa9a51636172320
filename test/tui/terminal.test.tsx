import { EventEmitter } from 'node:events';
import { render } from 'ink';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { TuiApp } from '../../tui/components/app.tsx';
import { type ThemeName, themeOf } from '../../tui/theme.ts';
import type { TuiDisplayOptions } from '../../tui/view-model/glyphs.ts';
import { createTestView, FakeUiSource, recordedUiSnapshot } from './fixture.ts';

// chalk, which Ink uses for colors, reads this variable when it loads.
vi.hoisted(() => {
  process.env.FORCE_COLOR = '3';
});

class Terminal extends EventEmitter {
  columns = 100;
  rows = 30;
  isTTY = true;
  written = '';
  write(text: string, done?: () => void): boolean {
    this.written += text;
    done?.();
    return true;
  }
}

class Keyboard extends EventEmitter {
  isTTY = true;
  #waiting: string[] = [];
  setRawMode(): void {}
  setEncoding(): void {}
  resume(): void {}
  pause(): void {}
  ref(): void {}
  unref(): void {}
  read(): string | null {
    return this.#waiting.shift() ?? null;
  }
  type(text: string): void {
    this.#waiting.push(text);
    this.emit('readable');
    this.emit('data', text);
  }
}

const ended: (() => void)[] = [];
afterEach(() => {
  for (const end of ended.splice(0)) end();
});

function open(theme: ThemeName = 'dark', noColor?: string, viewOptions: TuiDisplayOptions = createTestView()) {
  const source = new FakeUiSource(recordedUiSnapshot());
  const [stdout, stdin] = [new Terminal(), new Keyboard()];
  const app = render(<TuiApp hasMouse source={source} theme={themeOf(theme, noColor)} display={viewOptions} />, {
    stdout: stdout as never,
    stdin: stdin as never,
    interactive: true,
    incrementalRendering: true,
    maxFps: 1_000,
    patchConsole: false,
    exitOnCtrlC: false,
  });
  ended.push(() => app.unmount());
  return { source, stdout, stdin, app };
}

describe('on a terminal', () => {
  test('an approval is sent only after the incident number is typed and confirmed', async () => {
    const { source, stdin, stdout, app } = open();
    for (const key of ['a', '\t', '\r', '0004']) {
      stdin.type(key);
      await app.waitUntilRenderFlush();
    }
    expect(source.sent).toEqual([]);
    stdin.type('\r');
    await app.waitUntilRenderFlush();
    expect(source.sent).toMatchObject([{ type: 'answer', answer: 'approve' }]);
    expect(stdout.written).toContain('Type INC-0004 to approve');
  });

  test(":ask answers in the question's language, supports follow-ups, and sends no command", async () => {
    const { source, stdin, stdout, app } = open();
    for (const [typed, shown] of [
      ['why INC-3?', 'WHAT IS WRONG'],
      ['전에도 그랬나요?', '메모리 누수 (원인, 증상, 위치 일치)'],
    ]) {
      stdin.type(`:ask ${typed}\r`);
      await app.waitUntilRenderFlush();
      await expect.poll(() => stdout.written, { timeout: 600_000 }).toContain(shown);
    }
    expect(source.sent).toEqual([]);
  });

  test('keys that arrive in one chunk are handled one by one, including control keys', async () => {
    const { source, stdin, stdout, app } = open();
    stdin.type('a\t\r00x\b04\r');
    await app.waitUntilRenderFlush();
    expect(stdout.written).toContain('plan D-4');
    expect(source.sent).toMatchObject([{ type: 'answer', answer: 'approve' }]);
  });

  test.each([
    ['', 'Pod crashed\t\rerror\r', []],
    ['a', '\t\r0004\r', []],
    ['a\t\r', '0004\r', [{ type: 'answer' }]],
    [':', 'mute 4 1h\r', [{ type: 'mute' }]],
  ])('after %j, the paste %j only fills a field', async (keys, pasted, afterEnter) => {
    const { source, stdin, stdout, app } = open();
    stdin.type(`${keys}\x1b[200~${pasted}\x1b[201~`);
    await app.waitUntilRenderFlush();
    expect(stdout.written).toContain('\x1b[?2004h');
    expect(source.sent).toEqual([]);
    stdin.type('\r');
    await app.waitUntilRenderFlush();
    expect(source.sent).toMatchObject(afterEnter);
  });

  test('a click on the selected row opens it', async () => {
    const { stdin, stdout, app } = open();
    for (const key of ['I', '\x1b[<0;9;6M\x1b[<0;9;6m']) {
      stdin.type(key);
      await app.waitUntilRenderFlush();
    }
    await expect.poll(() => stdout.written, { timeout: 600_000 }).toContain('DIAGNOSIS');
  });

  test('q quits, except in a dialog', async () => {
    const { stdin, app } = open();
    let left = false;
    void app.waitUntilExit().then(() => {
      left = true;
    });
    stdin.type('a');
    stdin.type('q');
    await app.waitUntilRenderFlush();
    expect(left).toBe(false);
    stdin.type('\t');
    await app.waitUntilRenderFlush();
    stdin.type('\u001b[Z');
    stdin.type('\r');
    await app.waitUntilRenderFlush();
    stdin.type('q');
    await app.waitUntilExit();
  });

  test('colors are on by default, and NO_COLOR removes all styling', () => {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: an escape sequence is what is looked for
    const sgrPattern = /\u001b\[[\d;]*m/;
    expect(open('dark').stdout.written).toMatch(sgrPattern);
    expect(open('dark', '1').stdout.written).not.toMatch(sgrPattern);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: as above
    expect(open('mono').stdout.written).not.toMatch(/\u001b\[(3|4|9|10)\d/);
  });

  test('a frozen screen ignores updates until it is unfrozen', async () => {
    const { source, stdin, stdout, app } = open();
    stdin.type('f');
    await app.waitUntilRenderFlush();
    stdout.written = '';
    source.show({ ...source.shown, nowMs: source.shown.nowMs + 3_600_000 });
    await app.waitUntilRenderFlush();
    expect(stdout.written).not.toContain('09:10:55');
    stdin.type('f');
    await app.waitUntilRenderFlush();
    expect(stdout.written).toContain('9:10:55');
  });
});
