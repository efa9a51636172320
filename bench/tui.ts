import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Instance, render } from 'ink';
import { createElement, type FunctionComponent } from 'react';
import { build } from 'rolldown';
import { median } from '../agent/analyze/detectors/statistics.ts';
import { secondMs } from '../model/time.ts';
import { createTestView, FakeUiSource, largeUiSnapshot, recordedUiSnapshot } from '../test/tui/fixture.ts';
import { tuiSession } from '../test/tui/session.ts';
import type { TuiAppProps } from '../tui/components/app.tsx';
import { themeOf } from '../tui/theme.ts';
import { renderTuiFrame } from '../tui/view-model/frame.ts';
import { reduceKeyPress } from '../tui/view-model/reduce.ts';
import type { BenchRow } from './pair.ts';
import { runPairs } from './pair.ts';

const pairs = 11;
const framesPerRun = 20;

/** A terminal that counts what is written to it. */
class CountingTerminal extends EventEmitter {
  readonly columns = 100;
  readonly rows = 30;
  readonly isTTY = true;
  bytes = 0;
  write(text: string, done?: () => void): boolean {
    this.bytes += Buffer.byteLength(text);
    done?.();
    return true;
  }
}

class SilentKeyboard extends EventEmitter {
  readonly isTTY = true;
  setRawMode(): void {}
  setEncoding(): void {}
  resume(): void {}
  pause(): void {}
  ref(): void {}
  unref(): void {}
  read(): null {
    return null;
  }
}

/**
 * Bytes that one frame of the overview takes at steady state (one second passed: clock, data age, time left), at
 * 100x30; the reference is the same screen repainted whole, as Ink does without `incrementalRendering`.
 */
export async function benchTui(): Promise<readonly BenchRow[]> {
  const App = await compiledApp();
  const candidates: number[] = [];
  const references: number[] = [];
  for (let pair = 0; pair < pairs; pair += 1) {
    candidates.push(await bytesPerFrame(App, true));
    references.push(await bytesPerFrame(App, false));
  }
  const ratios = candidates.map((bytes, index) => bytes / references[index]!);
  return [
    {
      name: 'tui-bytes-per-frame',
      candidate: median(candidates),
      reference: median(references),
      unit: 'bytes',
      ratioMedian: median(ratios),
      ratioMin: Math.min(...ratios),
      ratioMax: Math.max(...ratios),
      referenceSpread: (Math.max(...references) - Math.min(...references)) / median(references),
      pairs,
    },
    ...(await benchKeys()),
  ];
}

/** The time from a key to its frame, before Ink, with 5,000 instances. The reference has 100. */
async function benchKeys(): Promise<BenchRow[]> {
  const view = createTestView({ columns: 120, rows: 40 });
  const timer = async (count: number, keys: string) => {
    const snapshot = largeUiSnapshot(count);
    const tui = tuiSession(new FakeUiSource(snapshot), view);
    await tui.type(keys);
    return () => {
      const beganMs = performance.now();
      renderTuiFrame(snapshot, reduceKeyPress(tui.ui(), 'j', snapshot, view).ui, view);
      return performance.now() - beganMs;
    };
  };
  const rows: BenchRow[] = [];
  for (const [name, keys] of Object.entries({ overview: '', list: 'i', filtered: 'i/web.*8$\ns', map: '4' }))
    rows.push(
      runPairs({
        name: `tui-key-${name}`,
        unit: 'ms',
        candidate: await timer(5_000, keys),
        reference: await timer(100, keys),
      }),
    );
  return rows;
}

/** Node strips types but does not know JSX. The program's own build will not do, since it holds another copy of React. */
async function compiledApp(): Promise<FunctionComponent<TuiAppProps>> {
  const root = join(import.meta.dirname, '..');
  const [input, file] = [join(root, 'tui/components/app.tsx'), join(root, 'out/bench/tui-app.js')];
  await build({ input, platform: 'node', external: /^[@a-z]/, output: { file, codeSplitting: false } });
  return ((await import(pathToFileURL(file).href)) as { TuiApp: FunctionComponent<TuiAppProps> }).TuiApp;
}

async function bytesPerFrame(App: FunctionComponent<TuiAppProps>, incrementalRendering: boolean): Promise<number> {
  const source = new FakeUiSource(recordedUiSnapshot());
  const terminal = new CountingTerminal();
  const props: TuiAppProps = { source, theme: themeOf('dark', undefined), display: createTestView() };
  const app: Instance = render(createElement(App, props), {
    stdout: terminal as never,
    stdin: new SilentKeyboard() as never,
    interactive: true,
    incrementalRendering,
    maxFps: secondMs,
    patchConsole: false,
  });
  await app.waitUntilRenderFlush();
  terminal.bytes = 0;
  for (let frame = 0; frame < framesPerRun; frame += 1) {
    source.show({ ...source.shown, nowMs: source.shown.nowMs + secondMs });
    await app.waitUntilRenderFlush();
  }
  const { bytes } = terminal;
  app.unmount();
  return bytes / framesPerRun;
}

if (import.meta.main) for (const row of await benchTui()) console.log(JSON.stringify(row));
