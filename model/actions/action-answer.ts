import type { LaunchCause } from '../capacity/node-group.ts';

/** An engine's response to an action. `detail` is the engine's own message. */
export type EngineActionResponse<Detail = string> =
  | { readonly status: 'ok'; readonly detail: Detail; readonly evidence?: readonly string[] }
  /**
   * The engine refused and changed nothing. `cause` is set if a cloud provider could not launch a node; the agent then
   * opens an incident and backs off.
   */
  | { readonly status: 'refused'; readonly detail: Detail; readonly cause?: LaunchCause }
  /**
   * Part of the action took effect. If `resumable`, repeating the call continues it; otherwise the rest will not
   * happen.
   */
  | {
      readonly status: 'partial';
      readonly detail: Detail;
      readonly evidence?: readonly string[];
      readonly resumable?: true;
      readonly cause?: LaunchCause;
    }
  /** The action may or may not have taken effect. With `isInProgress`, work of a bounded length will tell. */
  | {
      readonly status: 'unknown';
      readonly detail: Detail;
      readonly evidence?: readonly string[];
      readonly isInProgress?: true;
    };

/** An engine's answer to whether it would take an action now. `unknown`: it could not tell. */
export type PreflightResult =
  { readonly status: 'possible' } | { readonly status: 'refused' | 'unknown'; readonly detail: string };

export const okActionResponse = (detail: string): EngineActionResponse => ({ status: 'ok', detail });
export const refusedActionResponse = (detail: string): EngineActionResponse => ({ status: 'refused', detail });
export const partialActionResponse = (detail: string): EngineActionResponse => ({ status: 'partial', detail });
export const unknownActionResponse = (detail: string): EngineActionResponse => ({ status: 'unknown', detail });
