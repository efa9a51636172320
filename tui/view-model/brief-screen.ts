import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { shownView } from './live-views.ts';
import { type ScreenLine, screenLine, styledSpan, wrapText } from './text.ts';
import type { UiState } from './ui-state.ts';

const continuation = '     ';

/** The brief as it is, wrapped. The first line of each section is its heading. */
export function briefScreenLines(ui: UiState, { columns }: TuiDisplayOptions): ScreenLine[] {
  const { brief, problem } = shownView(ui);
  if (brief === undefined) return [screenLine(` ${problem ?? t`waiting for the agent ...`}`)];
  const lines = brief.trimEnd().split('\n');
  return lines.flatMap((line, index) => {
    const [first = '', ...rest] = wrapText(escapeForDisplay(line), columns - continuation.length - 1);
    const style = lines[index - 1] === '' ? 'accent' : 'plain';
    return [` ${first}`, ...rest.map((text) => `${continuation}${text}`)].map((text) =>
      screenLine(styledSpan(text, style)),
    );
  });
}
