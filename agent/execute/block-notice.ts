import type { Action } from '../../model/action.ts';
import { settingsOf } from '../../model/actions.ts';
import { phrase } from '../../model/messages/language.ts';
import { containmentKinds } from '../../model/security/containment-kinds.ts';
import { statement, templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import type { CoreRequest } from '../core.ts';

/** A notice of every block, which wakes nobody. Whoever is locked out by it sees only timeouts. */
export function blockNotices({ spec, ok, incidentId, decisionId }: Action): CoreRequest[] {
  const { block } = settingsOf(spec);
  if (block === undefined || ok !== true) return [];
  const [{ addresses, forMs }, host] = [block, spec.target.id];
  const title = templated(
    phrase('{0} blocks {1} address(es) for {2} min'),
    host,
    addresses.length,
    Math.ceil(forMs / minuteMs),
  );
  // Addresses are redacted in everything that is sent to a receiver.
  const text = [
    templated(phrase('{0} has the evidence. To see the addresses, and to lift a block:'), incidentId),
    statement('command', { command: `homeostat why ${decisionId}` }),
    statement('command', { command: `homeostat plan propose --step ${containmentKinds.block.lift}:${host}:ADDRESS` }),
  ];
  // Keyed by decision, so that a receiver neither merges two blocks nor closes the incident's page with the notice.
  const about = { incidentId: null, decisionId, reason: null, key: decisionId };
  return [{ type: 'notify', note: { kind: 'notice', severity: 4, title, text, ...about } }];
}
