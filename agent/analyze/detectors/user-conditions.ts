import type { FiredAlert } from '../../../model/alerts/alert.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import type { UserCause } from '../../../model/conditions/user-cause.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { TrustLevel } from '../../../model/observation.ts';
import { statement, templated } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { type CurrentCondition, currentCondition } from './conditions.ts';

/** Source name of user-defined conditions, which come from no integration. */
const source = 'causes';
const lineCharsMax = 300;
/**
 * Confidence in a user-defined cause, by how it was detected. It is below 1 because the agent did not measure the fault
 * itself.
 */
const confidence = { alert: 0.8, log: 0.6 };

function declared(
  cause: UserCause,
  entity: EntityRef,
  found: Pick<Condition, 'summary' | 'evidence' | 'confidence' | 'suspected'>,
) {
  const object = { kind: entity.kind, namespace: null, name: entity.id };
  const about = { type: cause.id, key: `${cause.id}/${entityKey(entity)}`, entity, explains: [], object, reason: null };
  return currentCondition({ ...about, ...found }, cause, source);
}

/**
 * Returns the user-defined causes whose log patterns currently match. They are marked as only suspected, because log
 * text can be forged.
 */
export function conditionsFromLogs({ causes }: Monitor, trust: TrustLevel, nowMs: number): CurrentCondition[] {
  if (trust === 'queried') return [];
  return causes.met(trust === 'pushed', nowMs).map(({ cause, entity, last }) =>
    declared(cause, entity, {
      summary: templated(phrase('its log repeats lines with: {0}'), cause.log!.contains.join(', ')),
      evidence: [statement('about', { what: last.entity.id, why: redactText(last.text).slice(0, lineCharsMax) })],
      confidence: confidence.log,
      suspected: true,
    }),
  );
}

/** Conditions for the configured causes whose alerts are firing and not silenced. */
export function conditionsFromAlerts({ causes }: Monitor, alerts: Iterable<FiredAlert>): CurrentCondition[] {
  const named = causes.all.filter(({ alert }) => alert !== undefined);
  if (named.length === 0) return [];
  return [...alerts]
    .filter(({ endedAtMs, silence, isSuppressed }) => endedAtMs === null && silence === null && !isSuppressed)
    .flatMap(({ rule, entity, summary: text }) => {
      const found = { summary: statement('alert-fires', { rule, text }), evidence: [], confidence: confidence.alert };
      return named.filter(({ alert }) => alert === rule).map((cause) => declared(cause, entity, found));
    });
}
