import { logTemplateOf, meanGapMs } from '../../../model/logs/error-lines.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { dayMs, minuteMs } from '../../../model/time.ts';
import type { KubeCause } from './cause.ts';
import { changePrecedingFault } from './changes.ts';
import type { LogExcerpt } from './snapshot.ts';
import type { DiagnosisSubject } from './subject.ts';

/** Errors have risen if they come this many times as often as at first. */
const riseFactor = 3;
/** So few new errors would not be reported in an otherwise clean log either. */
const strayErrorsMax = 3;

/** Whether a ready pod has always logged these errors at about this rate. False if that is unknown. */
export function areErrorsSteady(
  { graph, workload, pod }: DiagnosisSubject,
  { opening, errors }: LogExcerpt,
  cause: KubeCause,
): boolean {
  if (opening === undefined || riseFactor * meanGapMs(errors) < opening.gapMs) return false;
  const novel = errors.filter(({ text }) => !opening.templates.includes(logTemplateOf(text)));
  if (novel.length > strayErrorsMax) return false;
  if (graph.nowMs - opening.atMs > dayMs) return true;
  // A full disk or an expired certificate is a fault even if the pod was deployed with it.
  if (errors.filter(({ text }) => errorSignatureOf(text)).length > strayErrorsMax) return false;
  // The log was rotated, the container restarted, or the program was silent until it failed.
  if (opening.atMs - Date.parse(pod?.metadata.creationTimestamp ?? '') > 2 * minuteMs) return false;
  const change = changePrecedingFault(graph, cause, workload);
  return change === undefined || change.atMs > opening.atMs;
}
