import type { Condition } from '../../../model/conditions/condition.ts';
import type { Instance, InventoryPart } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { FatalLogLine } from '../../monitor/fatal-log-lines.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { type CurrentCondition, currentCondition } from './conditions.ts';

/** A server may take this long to shut down after it has logged why. */
const exitWithinMs = 60_000;
/** Higher exit codes mean that a signal ended the process. */
const ownExitCodeMax = 127;
const quoteCharsMax = 300;

/** Conditions for an engine's servers that logged a fault which a restart cannot cure, and then exited. */
export function conditionsFromFatalExits({ monitor, topology, nowMs }: AnalysisContext): CurrentCondition[] {
  const { matches } = monitor.fatalLines;
  const found: CurrentCondition[] = [];
  for (const [key, match] of matches) {
    const { entity, observedAtMs } = match.line;
    const instance = topology.instances.get(entity.id);
    const part = monitor.parts.get(match.source)?.part;
    if (instance === undefined || !exitedAfter(instance, observedAtMs)) {
      if (Math.abs(nowMs - observedAtMs) > 2 * exitWithinMs) matches.delete(key);
    } else if (part?.identities?.some((one) => one.entity.id === entity.id))
      found.push(currentCondition(conditionOf(match, part), match.type, match.source));
  }
  return found;
}

/** Clients can get text into a server's log, so a line counts only if that process then failed by itself. */
function exitedAfter({ state, exits, startedAtMs, engineOwned }: Instance, loggedAtMs: number): boolean {
  if (state !== 'stopped' && state !== 'crash-looping') return false;
  // Nothing reports the exit of such a process, and nothing could restart it.
  if (engineOwned) return true;
  if (state === 'stopped' && loggedAtMs < (startedAtMs ?? 0)) return false;
  const exit = exits.at(-1);
  if (!exit?.code || exit.code > ownExitCodeMax || exit.reason !== 'exited') return false;
  return Math.abs(exit.atMs - loggedAtMs) <= exitWithinMs;
}

function conditionOf({ type, text, line }: FatalLogLine, part: InventoryPart): Condition {
  const { entity } = line;
  const redacted = redactText(line.text);
  const from = Math.max(0, redacted.indexOf(text) - quoteCharsMax / 2);
  const summary = templated(
    phrase('{0} exited after it logged: {1}'),
    entity.id,
    redacted.slice(from, from + quoteCharsMax),
  );
  const proven = { summary, reason: text, survivesRestart: true } as const;
  const reported = part.conditions?.find((one) => one.type === type.id && one.entity.id === entity.id);
  if (reported !== undefined) return { ...reported, ...proven, evidence: [reported.summary, ...reported.evidence] };
  const groups = (part.replicaGroups ?? []).filter(({ members }) =>
    members.some((one) => one.instanceId === entity.id),
  );
  return {
    ...proven,
    type: type.id,
    key: `${type.id}/${entity.id}`,
    entity,
    explains: groups.map(({ id }) => ({ kind: 'replica-group', id })),
    object: { kind: entity.kind, namespace: null, name: entity.id },
    evidence: [],
    confidence: 0.9,
  };
}
