import type { AgentCommand } from '../../model/command.ts';
import type { AskScreenState, UiState } from './ui-state.ts';

/** A side effect that a key press requests. */
type UiEffect =
  | { readonly type: 'submit'; readonly command: AgentCommand; readonly warning?: string }
  /** A read-only command, such as listing candidate actions or a dry run. */
  | { readonly type: 'query'; readonly command: AgentCommand }
  | { readonly type: 'time'; readonly change: 'faster' | 'slower' | 'hold' }
  | { readonly type: 'ask'; readonly inquiry: AskScreenState }
  | { readonly type: 'copy'; readonly text: string }
  | { readonly type: 'quit' };

export interface TuiReducerResult {
  readonly ui: UiState;
  readonly effect: UiEffect | null;
}
