import type { LaunchCause } from '../../model/capacity/node-group.ts';

/** The engine's final response to an operation. */
export type SimOperationResult =
  | { readonly status: 'ok'; readonly detail: string }
  /** Nothing was changed. */
  | { readonly status: 'refused'; readonly detail: string; readonly cause?: LaunchCause }
  /** Part of the operation was applied, and the rest will not be. */
  | { readonly status: 'partial'; readonly detail: string }
  /** The node did not answer. */
  | { readonly status: 'unknown'; readonly detail: string };

export type SimOperationCallback = (result: SimOperationResult) => void;
