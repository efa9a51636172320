import { useApp, useInput, useStdout, useWindowSize } from 'ink';
import { useCallback, useEffect, useRef, useState } from 'react';
import type { Progress } from '../../model/answer.ts';
import { followLogs } from '../follow-logs.ts';
import type { UiSource } from '../source.ts';
import type { Theme } from '../theme.ts';
import { reduceProgress } from '../view-model/ask-screen.ts';
import { frameLines } from '../view-model/frame.ts';
import type { View } from '../view-model/glyphs.ts';
import { reduceLogs } from '../view-model/log-screen.ts';
import type { Picture } from '../view-model/picture.ts';
import { reduceAnswer, reduceKey, reduceRefresh } from '../view-model/reduce.ts';
import { initialUi, placeOf, type UiState } from '../view-model/ui-state.ts';
import { keysOf } from './keys.ts';
import { Screen } from './screen.tsx';

export interface AppProps {
  readonly source: UiSource;
  readonly theme: Theme;
  readonly look: Omit<View, 'columns' | 'rows'>;
}

/** Joins source, state and screen: keys go through the reducer, pictures through the view-model. */
export function App({ source, theme, look }: AppProps) {
  const { exit } = useApp();
  const { stdout } = useStdout();
  const { columns, rows } = useWindowSize();
  const ui = useRef<UiState>(initialUi());
  const frozen = useRef<Picture | null>(null);
  const [, redraw] = useState(0);
  const view: View = { ...look, columns, rows };

  const show = useCallback(
    (next: UiState) => {
      if (next.isFrozen !== ui.current.isFrozen)
        frozen.current = next.isFrozen ? structuredClone(source.picture()) : null;
      ui.current = next;
      redraw((count) => count + 1);
    },
    [source],
  );

  useEffect(() => source.onChange(() => show(reduceRefresh(ui.current, source.picture()))), [source, show]);

  const place = placeOf(ui.current);
  const followed = place.screen === 'logs' && !ui.current.isFrozen ? place.id : null;
  useEffect(() => {
    if (followed !== null) return followLogs(source, followed, (logs) => show(reduceLogs(ui.current, followed, logs)));
    return undefined;
  }, [source, followed, show]);

  useInput((input, key) => {
    for (const name of keysOf(input, key)) {
      const { ui: next, effect } = reduceKey(ui.current, name, frozen.current ?? source.picture(), view);
      show(next);
      if (effect?.type === 'quit') exit();
      // OSC 52: the terminal itself takes it, so it reaches the clipboard in front of the person, also over SSH.
      if (effect?.type === 'copy') stdout.write(`\x1b]52;c;${Buffer.from(effect.text).toString('base64')}\x07`);
      if (effect?.type === 'time') source.changeTime(effect.change);
      if (effect?.type === 'ask') {
        const { number, question } = effect.inquiry;
        const tell = (progress: Progress | Error) => show(reduceProgress(ui.current, number, progress));
        source.ask(question, number > 1, tell).catch(tell);
      }
      if (effect?.type === 'submit' || effect?.type === 'query') {
        void source.submit(effect.command).then((result) => show(reduceAnswer(ui.current, result, effect.command)));
      }
    }
  });

  return <Screen lines={frameLines(frozen.current ?? source.picture(), ui.current, view)} theme={theme} />;
}
