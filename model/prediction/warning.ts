/**
 * A problem that causes no harm yet, but will. `about` is the engine's name for the object: `ResourceQuota
 * orders/compute`.
 */
export type EarlyWarning = { readonly about: string } & (
  | { readonly kind: 'expires'; readonly atMs: number }
  | { readonly kind: 'nearly-used'; readonly what: string; readonly ratio: number }
  | { readonly kind: 'blocks-drains'; readonly healthy: number }
  | { readonly kind: 'not-renewed' | 'not-run'; readonly atMs: number }
  | { readonly kind: 'unusable'; readonly detail: string }
  /** A finding of this condition type that is too uncertain for an incident. */
  | { readonly kind: 'unconfirmed'; readonly type: string; readonly detail: string }
);

/** The usage ratio at which a `nearly-used` warning is raised. */
export const nearlyUsedRatio = 0.85;
