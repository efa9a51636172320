import type { Command } from '../../model/command.ts';
import type { Inquiry, UiState } from './ui-state.ts';

/** What a key asks of the world outside of the screen. */
type Effect =
  | { readonly type: 'submit'; readonly command: Command }
  /** A listing or a dry run, which changes nothing. */
  | { readonly type: 'query'; readonly command: Command }
  | { readonly type: 'time'; readonly change: 'faster' | 'slower' | 'hold' }
  | { readonly type: 'ask'; readonly inquiry: Inquiry }
  | { readonly type: 'copy'; readonly text: string }
  | { readonly type: 'quit' };

export interface Reduced {
  readonly ui: UiState;
  readonly effect: Effect | null;
}
