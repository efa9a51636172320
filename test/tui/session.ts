import { createDemoSource } from '../../tui/demo-source.ts';
import { readView } from '../../tui/read-view.ts';
import type { TuiDataSource } from '../../tui/source.ts';
import { currentPanels, renderTuiFrame } from '../../tui/view-model/frame.ts';
import type { TuiDisplayOptions } from '../../tui/view-model/glyphs.ts';
import { wantedView, withLiveView } from '../../tui/view-model/live-views.ts';
import { pinSelection } from '../../tui/view-model/panel-focus.ts';
import { reduceCommandResult, reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import type { Night } from '../views/bad-night.ts';
import { screenText } from './fixture.ts';

type Source = Pick<TuiDataSource, 'snapshot' | 'views' | 'submit'>;

const keyNames: Readonly<Record<string, string>> = { '\n': 'enter', '\t': 'tab', ' ': 'space', '←': 'esc' };

/** A simulated agent whose clock only the caller moves. */
export function nightSource(night: Night): Source {
  const source = createDemoSource({ ...night, endMs: night.startMs, advanceTo() {}, isOver: () => true });
  source.close();
  return { views: source.views, submit: night.send, snapshot: () => ({ ...source.snapshot(), day: null }) };
}

/** The terminal UI without a terminal or timers. */
export function tuiSession(source: Source, view: TuiDisplayOptions) {
  let ui = initialUiState();
  const refresh = async () => {
    const request = wantedView(ui);
    if (request)
      ui = withLiveView(pinSelection(ui, source.snapshot(), view), request, await readView(source.views, request));
  };
  return {
    ui: () => ui,
    lines: () => renderTuiFrame(source.snapshot(), ui, view),
    text: () => screenText(source.snapshot(), ui, view),
    list: () => currentPanels(source.snapshot(), ui, view).find(({ isFocused }) => isFocused)!,
    /** In a string, `←` is Esc. */
    async type(keys: Iterable<string>) {
      await refresh();
      for (const key of keys) {
        const wanted = JSON.stringify(wantedView(ui));
        const { ui: next, effect } = reduceKeyPress(ui, keyNames[key] ?? key, source.snapshot(), view);
        ui =
          effect && 'command' in effect
            ? reduceCommandResult(next, await source.submit(effect.command), effect.command)
            : next;
        if (effect || JSON.stringify(wantedView(ui)) !== wanted) await refresh();
      }
    },
  };
}
