import type { SecurityObservation } from '../../../model/observation.ts';
import { canonicalIpAddress } from '../../../model/security/address.ts';
import { type SecurityCause, securityCauseIds } from '../../../model/security/causes.ts';
import type { ExpectedWorkload } from '../../../model/security/expected-workload.ts';
import { SecurityDetector, type TimelineUpdate } from '../security/detector.ts';
import { intrusionStepTimeMs } from '../security/intrusion-conditions.ts';
import type { IntrusionStep } from '../security/intrusion-step.ts';

export interface BacktestedIntrusion {
  /** The most severe kind of attacker activity seen in this intrusion. */
  readonly cause: SecurityCause;
  readonly severity: IntrusionStep['severity'];
  readonly sinceMs: number;
  readonly addresses: readonly string[];
  readonly accounts: readonly string[];
  /** The intrusion's timeline, ordered by `atMs`. */
  readonly steps: readonly IntrusionStep[];
}

export interface SecurityBacktest {
  readonly incidents: readonly BacktestedIntrusion[];
  /** When each address first became eligible for blocking. */
  readonly wouldBlock: readonly { readonly address: string; readonly atMs: number }[];
  readonly logins: SecurityDetector['logins'];
}

/**
 * Replays recorded events through the agent's security detector. No response is simulated: incidents are never closed
 * by an operator, and addresses are never blocked.
 */
export function backtestSecurity(
  events: readonly SecurityObservation[],
  expectedPrivileged: readonly ExpectedWorkload[] = [],
): SecurityBacktest {
  const detector = new SecurityDetector();
  detector.expectedPrivileged = expectedPrivileged;
  // Collect all steps of each intrusion here, because the detector keeps only the newest.
  const found = new Map<string, Map<string, IntrusionStep>>();
  const lastSeenIn = new Map<string, Map<string, IntrusionStep>>();
  const blocked = new Map<string, number>();
  for (const { step, intrusion } of replay(detector, events)) {
    const steps = found.get(intrusion.id) ?? new Map<string, IntrusionStep>();
    found.set(intrusion.id, steps);
    for (const key of [...(step.follows ?? []), step.key]) {
      const [home, current] = [lastSeenIn.get(key), intrusion.steps.get(key)];
      if (current === undefined) continue;
      const earlier = key === step.key ? steps.get(key) : home?.get(key);
      if (key !== step.key) home?.delete(key);
      steps.set(key, earlier === undefined ? current : combined(earlier, current));
      lastSeenIn.set(key, steps);
    }
    for (const { kind, name } of step.subjects)
      if (kind === 'address' && !blocked.has(name)) blocked.set(name, step.atMs);
  }
  const isUser = (address: string) =>
    !blocked.has(address) && detector.vouched.guessing.known.get(address) !== undefined;
  const incidents = [...found.values()].flatMap((steps) => summaryOf([...steps.values()], isUser) ?? []);
  const wouldBlock = [...blocked].map(([address, atMs]) => ({ address, atMs }));
  return { incidents: incidents.sort((a, b) => a.sinceMs - b.sinceMs), wouldBlock, logins: detector.logins };
}

function* replay(detector: SecurityDetector, events: readonly SecurityObservation[]): Generator<TimelineUpdate> {
  for (const event of events.toSorted((a, b) => a.observedAtMs - b.observedAtMs)) {
    yield* detector.endConnections(event.observedAtMs);
    yield* detector.take(event);
  }
  yield* detector.endConnections(Number.POSITIVE_INFINITY);
}

const namesMax = 1_000;
const union = (...lists: (readonly string[])[]) => [...new Set(lists.flat())];

function combined(earlier: IntrusionStep, later: IntrusionStep): IntrusionStep {
  const [addresses, accounts] = [union(earlier.addresses, later.addresses), union(earlier.accounts, later.accounts)];
  const severity = Math.min(earlier.severity, later.severity) as IntrusionStep['severity'];
  return { ...later, severity, addresses: addresses.slice(0, namesMax), accounts: accounts.slice(0, namesMax) };
}

function summaryOf(steps: readonly IntrusionStep[], isUser: (address: string) => boolean): BacktestedIntrusion | null {
  const rank = ({ cause }: IntrusionStep) => securityCauseIds.indexOf(cause!);
  const causes = steps
    .filter(({ cause }) => cause !== null)
    .sort((a, b) => a.severity - b.severity || rank(a) - rank(b));
  const [lead] = causes;
  if (lead === undefined) return null;
  // Leave out the addresses of known users: they only mistyped a password while a distributed attack was going on.
  const addresses = causes.flatMap((step) =>
    step.addresses.length > 1 ? step.addresses.filter((one) => !isUser(one)) : step.addresses,
  );
  return {
    cause: lead.cause!,
    severity: lead.severity,
    sinceMs: causes.reduce((first, { sinceMs }) => Math.min(first, sinceMs), lead.sinceMs),
    addresses: union(addresses).filter((one) => canonicalIpAddress(one) !== null),
    accounts: union(causes.flatMap(({ accounts }) => accounts)),
    steps: steps.map((step) => ({ ...step, atMs: intrusionStepTimeMs(step) })).sort((a, b) => a.atMs - b.atMs),
  };
}
