import type { Condition } from '../../../model/conditions/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type SecurityCause, type SecuritySubject, securityCauseIds } from '../../../model/security/causes.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { IntrusionStep } from './intrusion-step.ts';
import type { Intrusion } from './intrusions.ts';

const subjectsMax = 20;
const timelineMax = 12;

const fixes: Readonly<Record<SecurityCause, string>> = {
  'login-after-guessing': phrase(
    'Ask the owner of the account. If the login was not theirs, lock the account and end its sessions. The incident stays open until you accept it.',
  ),
  'privilege-change': phrase(
    'Check that the change was intended. If not, revert it and rotate the credentials that made it.',
  ),
  'unusual-egress': phrase('Check what was sent, and who owns the destination. Accept the incident if it is expected.'),
  'unexplained-cpu': phrase(
    'Inspect the process before you restart it: a restart destroys the evidence. Accept the incident if it is expected.',
  ),
  'runtime-alert': phrase('Inspect the process that the alert names before you restart it.'),
  'password-guessing': phrase('Consider turning off password authentication.'),
};

/**
 * Returns the time shown for an entry in an intrusion's timeline: the time of the login for a successful one, otherwise
 * when the activity began.
 */
export const intrusionStepTimeMs = (step: IntrusionStep): number =>
  step.cause === 'login-after-guessing' ? step.atMs : step.sinceMs;

/** The steps in time order. If there are too many, only the most severe and the newest are included. */
function timelineOf({ steps }: Intrusion): Statement[] {
  const rank = ({ cause, severity }: IntrusionStep) => (cause === null ? 5 : severity);
  return [...steps.values()]
    .sort((a, b) => rank(a) - rank(b) || b.atMs - a.atMs)
    .slice(0, timelineMax)
    .sort((a, b) => intrusionStepTimeMs(a) - intrusionStepTimeMs(b))
    .map((step) => {
      const template = step.vouched ? phrase('{0} on {1}: {2}') : phrase('{0} on {1}, unverified: {2}');
      return templated(
        template,
        `${new Date(intrusionStepTimeMs(step)).toISOString().slice(0, 19)}Z`,
        step.place.id,
        step.text,
      );
    });
}

/**
 * Returns an intrusion's active conditions, one per cause and entity, so that each can trigger its own playbook.
 * @param isShared true for an address that legitimate users also log in from; such an address is not offered for
 * blocking
 */
export function intrusionConditions(
  intrusion: Intrusion,
  isShared: (subject: SecuritySubject) => boolean,
  nowMs: number,
): Condition[] {
  const active = [...intrusion.steps.values()]
    .filter(({ cause, untilMs }) => cause !== null && untilMs > nowMs)
    .reverse();
  const groups = Map.groupBy(active, ({ cause, entity, place }) => `${cause}/${entityKey(entity ?? place)}`);
  const evidence = timelineOf(intrusion);
  return [...groups].map(([key, steps]) => {
    const [lead] = steps.toSorted((a, b) => Number(b.vouched) - Number(a.vouched) || a.severity - b.severity) as [
      IntrusionStep,
    ];
    const [cause, entity] = [lead.cause!, lead.entity ?? lead.place];
    const subjects = steps
      .flatMap((step) => step.subjects.map((one) => ({ ...one, lastAtMs: step.atMs })))
      .filter((one) => !isShared(one));
    const unique = Map.groupBy(subjects, ({ kind, name, vouched }) => `${kind} ${name} ${vouched}`);
    const first = [...unique.values()].map(([one]) => one!).sort((a, b) => Number(b.vouched) - Number(a.vouched));
    return {
      type: cause,
      key: `${intrusion.id}/${key}`,
      entity,
      explains: [],
      object: { kind: entity.kind, namespace: null, name: entity.id },
      reason: null,
      summary: lead.text,
      evidence,
      fix: { text: templated(fixes[cause]) },
      // Derive the confidence from the severity, so that the most severe attacker activity ranks first in the
      // diagnosis.
      confidence: (104 - 5 * lead.severity - securityCauseIds.indexOf(cause)) / 100,
      severity: lead.severity,
      ...(!lead.vouched && { suspected: true }),
      ...(lead.severity === 4 && { advisory: true }),
      security: { intrusion: intrusion.id, subjects: first.slice(0, subjectsMax) },
    };
  });
}
