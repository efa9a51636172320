/** What hurts nobody today, and will. `about` names it as its engine does: `ResourceQuota orders/compute`. */
export type Warning = { readonly about: string } & (
  | { readonly kind: 'expires'; readonly atMs: number }
  | { readonly kind: 'nearly-used'; readonly what: string; readonly ratio: number }
  | { readonly kind: 'blocks-drains'; readonly healthy: number }
  | { readonly kind: 'not-renewed' | 'not-run'; readonly atMs: number }
  | { readonly kind: 'unusable'; readonly detail: string }
);

/** From this share on, something is `nearly-used`. */
export const nearlyRatio = 0.85;
