import type { KubeCondition } from '../../objects.ts';

const good =
  /(Ready|Available|Healthy|Synced)$|^(Reconciled|Programmed|Accepted|ResolvedRefs|Established|Succeeded|Valid)$/;
const bad =
  /Degraded|Failed$|Failures?$|Stalled|Errors?$|^Error|Unavailable|Unhealthy|Unready|^Invalid|^Denied|^Rejected|Pressure$|Deadlock|^Readonly|Problem$|^Frequent|^Corrupt/;
const negation = /(?:No|Not|Non|Un)(?=[A-Z])/;

/** Whether a status condition reports a failure, going by its name. `NotReady` and `NoDiskPressure` are negations. */
export function soundsFailing({ type, status }: KubeCondition): boolean {
  const plain = type.replace(negation, '');
  const isBad = bad.test(plain);
  if (!isBad && !good.test(plain)) return false;
  return status === (isBad === (plain === type) ? 'True' : 'False');
}

const failureWords =
  /fail|err(or)?\b|error|invalid|denied|forbidden|unable|cannot|could not|not ?found|missing|quorum|exceeded|expired|refused|unreachable|timed? ?out|backoff/i;

/** Whether a standard summary condition names a failure in so many words, which leaves nothing to guess. */
export const statesFailure = ({ type, reason = '', message = '' }: KubeCondition): boolean =>
  /^(Ready|Available|Healthy|Synced|Stalled|Degraded)$/.test(type) && failureWords.test(`${reason} ${message}`);

/** Whether a condition with an unknown name gives a failure as its reason. */
export const hasFailureReason = ({ type, reason = '' }: KubeCondition): boolean =>
  !bad.test(type) && /^Failed|(Failed|Failure|Error)$/.test(reason) && !negation.test(reason);

const failingSummary =
  /^(?!no)\w*(failed|failure|error|errored)$|^(failed|degraded|unhealthy|invalid|unavailable|rejected)|^(red|not_?ready)$/i;

/** Fields in which operators commonly sum up an object's health, with the values that mean a failure. */
export const healthSummaryTests = {
  'status.phase|state|status|health|overallStatus|updateStatus|currentState|lastOperationStatus': failingSummary,
  'status.health|lastOperation.status|state': failingSummary,
  'status.healthy': /^false$/,
  'status.failureMessage|errorMessage': /./,
};
