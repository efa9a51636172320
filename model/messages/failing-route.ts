import { hasTemplate, isStatement, type Statement, templated } from '../statement.ts';
import type { FailingRoute } from '../telemetry/route.ts';
import { totalWork, type WorkCounts } from '../telemetry/sli.ts';
import { phrase } from './language.ts';

const title = phrase('{0} fails with {1} at {2}');

/** Such as `POST /uploads fails with 413 at proxy`. */
export const failingRouteTitle = ({ name, status }: FailingRoute, workloadId: string): Statement =>
  templated(title, name, status, workloadId);

/** The title with its counts. */
export const describeFailingRoute = (route: FailingRoute, workloadId: string, counts: WorkCounts): Statement =>
  templated(
    phrase('{0} ({1} of {2} requests)'),
    failingRouteTitle(route, workloadId),
    Math.round(counts.bad),
    Math.round(totalWork(counts)),
  );

/** The route that a statement names, so that a restarted agent can read it from a signal in the journal. */
export function failingRouteIn(text: unknown): FailingRoute | undefined {
  const detail = isStatement(text) && text.code === 'templated' ? text.values.detail : undefined;
  if (!isStatement(text) || !Array.isArray(detail)) return undefined;
  return hasTemplate(text, title) ? { name: String(detail[0]), status: String(detail[1]) } : failingRouteIn(detail[0]);
}
