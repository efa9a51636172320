/** Alike requests to one route in one period. */
export interface RouteCount {
  /** As `routeOf` gives it. */
  readonly route: string;
  /** An HTTP status, or a class such as `4xx`. */
  readonly status: string;
  readonly count: number;
  /** Absent if the source does not name its callers. */
  readonly address?: string | undefined;
  readonly userAgent?: string | undefined;
}

/** A route whose requests have begun to fail, and the status with which most of them do. */
export interface FailingRoute {
  readonly name: string;
  readonly status: string;
}

/** What stands in a route for every part of a path that is no plain word. */
export const idSegment = ':id';

const limits = { segments: 8, segmentChars: 32, chars: 100 };
/** Words, joined by a separator or in camel case. Numbers, hashes, tokens, addresses and encoded text do not fit. */
const plainSegment = /^(?:v\d{1,2}|oauth2|-|[._]?[A-Za-z][a-z]{0,15}(?:[A-Z][a-z]{2,15}|[._:#-][A-Za-z][a-z]{0,15})*)$/;
const knownMethod = /^(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)$/;

/**
 * The route of a request, such as `POST /orders/:id/items`. It has no query, and only letters and a few separators, so
 * a client cannot put markup or control characters into it.
 * @param path a path, or the name of a handler
 */
export function routeOf(method: string | undefined, path: string): string {
  const verb = method?.toUpperCase() ?? '';
  const end = path.search(path.startsWith('/') ? /[?#;]/ : /[?;]/);
  let route = '';
  for (const segment of (end < 0 ? path : path.slice(0, end)).split('/', limits.segments + 1)) {
    if (segment === '') continue;
    const part = segment.length <= limits.segmentChars && plainSegment.test(segment) ? segment : idSegment;
    if (route.length + part.length >= limits.chars) break;
    route += route === '' && !path.startsWith('/') ? part : `/${part}`;
  }
  return `${knownMethod.test(verb) ? `${verb} ` : ''}${route || '/'}`;
}

/** Whether a count has the form that `routeOf` and the built-in collectors give it. A custom collector may send anything. */
export const isWellFormed = ({ route, status, count }: RouteCount): boolean =>
  count > 0 && count < Infinity && /^[1-5](\d\d|xx)$/.test(status) && /^([A-Z]+ )?[\w:./#-]{1,110}$/.test(route);

/** The name of a route's SLI begins with this. */
export const routeSliPrefix = 'route: ';

export const isRouteSignal = ({ kind, metric }: { readonly kind: string; readonly metric: string | null }): boolean =>
  kind === 'bad-work' && metric !== null && metric.startsWith(routeSliPrefix);
