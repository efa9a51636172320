import { useApp, useInput, usePaste, useStdout, useWindowSize } from 'ink';
import { type RefObject, useCallback, useEffect, useRef, useState } from 'react';
import type { InvestigationProgress } from '../../model/investigation/investigation.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { followLogs } from '../follow-logs.ts';
import { followPolicy } from '../follow-policy.ts';
import { followView } from '../read-view.ts';
import type { TuiDataSource } from '../source.ts';
import type { Theme } from '../theme.ts';
import { reduceAskProgress } from '../view-model/ask-screen.ts';
import { renderTuiFrame } from '../view-model/frame.ts';
import type { TuiDisplayOptions } from '../view-model/glyphs.ts';
import { shownView, type ViewRequest, wantedView, withLiveView } from '../view-model/live-views.ts';
import { appendFollowedLogLines } from '../view-model/log-screen.ts';
import { pinSelection } from '../view-model/panel-focus.ts';
import { reducePaste } from '../view-model/paste.ts';
import { reduceCommandResult, reduceKeyPress, reduceSnapshotUpdate } from '../view-model/reduce.ts';
import type { UiSnapshot } from '../view-model/ui-snapshot.ts';
import { currentRoute, initialUiState, type UiState } from '../view-model/ui-state.ts';
import { keyNamesOf } from './keys.ts';
import { TerminalFrame } from './screen.tsx';
import { useMouse } from './use-mouse.ts';

export interface TuiAppProps {
  readonly source: TuiDataSource;
  readonly hasMouse?: boolean;
  readonly theme: Theme;
  readonly display: Omit<TuiDisplayOptions, 'columns' | 'rows'>;
}

/** The terminal UI's root component: passes keys to the reducer and snapshots to the view model. */
export function TuiApp({ source, theme, display, hasMouse }: TuiAppProps) {
  const { exit } = useApp();
  const { stdout } = useStdout();
  const { columns, rows } = useWindowSize();
  const ui = useRef<UiState>(initialUiState());
  const frozen = useRef<UiSnapshot | null>(null);
  const [, redraw] = useState(0);
  const view: TuiDisplayOptions = { ...display, columns, rows };

  const show = useCallback(
    (next: UiState) => {
      if (next.isFrozen !== ui.current.isFrozen)
        frozen.current = next.isFrozen ? structuredClone(source.snapshot()) : null;
      ui.current = next;
      redraw((count) => count + 1);
    },
    [source],
  );

  useEffect(() => source.onChange(() => show(reduceSnapshotUpdate(ui.current, source.snapshot()))), [source, show]);

  useScreenData(source, ui, show, display);

  const press = (names: readonly string[]) => {
    for (const name of names) {
      const { ui: next, effect } = reduceKeyPress(ui.current, name, frozen.current ?? source.snapshot(), view);
      show(next);
      if (effect?.type === 'quit') exit();
      // OSC 52 makes the terminal set the user's local clipboard, which also works over SSH.
      if (effect?.type === 'copy') stdout.write(`\x1b]52;c;${Buffer.from(effect.text).toString('base64')}\x07`);
      if (effect?.type === 'time') source.changeTime(effect.change);
      if (effect?.type === 'ask') {
        const { number, question } = effect.inquiry;
        const onProgress = (progress: InvestigationProgress | Error) =>
          show(reduceAskProgress(ui.current, number, progress));
        source.ask(question, number > 1, onProgress).catch(onProgress);
      }
      if (effect?.type === 'submit' || effect?.type === 'query') {
        void source.submit(effect.command).then((result) => {
          const next = reduceCommandResult(ui.current, result, effect.command);
          const warning = result.ok && effect.type === 'submit' && effect.warning;
          show(warning ? { ...next, notice: `${escapeForDisplay(warning)}. ${next.notice}` } : next);
        });
      }
    }
  };
  useInput((input, key) => press(keyNamesOf(input, key)));
  usePaste((text) => show(reducePaste(ui.current, text)));
  useMouse(hasMouse === true, press);

  return <TerminalFrame lines={renderTuiFrame(frozen.current ?? source.snapshot(), ui.current, view)} theme={theme} />;
}

/** Polls what only the current screen needs. */
function useScreenData(
  source: TuiDataSource,
  ui: RefObject<UiState>,
  show: (next: UiState) => void,
  display: TuiAppProps['display'],
) {
  const { columns, rows } = useWindowSize();
  const route = currentRoute(ui.current);
  const followed = route.screen === 'logs' && !ui.current.isFrozen ? route.id : null;
  useEffect(() => {
    if (followed !== null)
      return followLogs(source, followed, (logs) =>
        show(appendFollowedLogLines(ui.current, followed, logs, source.snapshot().nowMs)),
      );
    return undefined;
  }, [source, followed, show, ui]);

  const showsPolicy = route.screen === 'policy' && !ui.current.isFrozen;
  useEffect(
    () => (showsPolicy ? followPolicy(source, (policy) => show({ ...ui.current, policy })) : undefined),
    [source, showsPolicy, show, ui],
  );

  const wanted = JSON.stringify(wantedView(ui.current));
  useEffect(() => {
    const request = JSON.parse(wanted) as ViewRequest | null;
    if (request === null) return undefined;
    return followView(source.views, request, (read) => {
      if (ui.current.isFrozen && Object.keys(shownView(ui.current)).length > 0) return;
      show(withLiveView(pinSelection(ui.current, source.snapshot(), { ...display, columns, rows }), request, read));
    });
  }, [source, wanted, show, ui, display, columns, rows]);
}
