import type { TuiDataSource } from './source.ts';
import { type ThemeName, themeOf } from './theme.ts';
import { asciiGlyphs, blockGlyphs } from './view-model/glyphs.ts';
import type { Keymap } from './view-model/keymap.ts';

export interface TerminalUiOptions {
  readonly theme: ThemeName;
  /** Value of the environment variable NO_COLOR. */
  readonly noColor: string | undefined;
  readonly isAscii: boolean;
  readonly isPlain: boolean;
  readonly isReadOnly: boolean;
  readonly isProduction?: boolean;
  readonly hasMouse?: boolean;
  readonly keymap: Keymap;
}

/** Shows the terminal UI on this process's terminal until the user quits. */
export async function runTerminalUi(source: TuiDataSource, options: TerminalUiOptions): Promise<void> {
  // Set this before React loads, because React reads it only once. The development build takes twice as long per frame.
  process.env.NODE_ENV ??= 'production';
  const { mountTui } = await import('./components/mount.tsx');
  const { isAscii, isPlain, isReadOnly, isProduction = false, keymap, theme, noColor } = options;
  const display = { glyphs: isAscii ? asciiGlyphs : blockGlyphs, isPlain, isReadOnly, isProduction, keymap };
  const app = mountTui({
    source,
    theme: themeOf(theme, noColor),
    display,
    hasMouse: options.hasMouse === true && !isPlain,
  });
  try {
    await app.waitUntilExit();
  } finally {
    source.close();
  }
}
