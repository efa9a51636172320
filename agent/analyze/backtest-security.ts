import type { SecurityObservation } from '../../model/observation.ts';
import { canonicalAddress } from '../../model/security/address.ts';
import { type SecurityCause, securityCauseIds } from '../../model/security/causes.ts';
import { SecurityDetector } from './security/detector.ts';
import { timeOf } from './security/intrusion-conditions.ts';
import type { Step } from './security/step.ts';

export interface FoundIntrusion {
  /** That of its most severe step. */
  readonly cause: SecurityCause;
  readonly severity: Step['severity'];
  readonly sinceMs: number;
  readonly addresses: readonly string[];
  readonly accounts: readonly string[];
  /** Its timeline: `atMs` is where each belongs in it. */
  readonly steps: readonly Step[];
}

export interface SecurityBacktest {
  readonly incidents: readonly FoundIntrusion[];
  /** When each address first became a subject that containment could block. */
  readonly wouldBlock: readonly { readonly address: string; readonly atMs: number }[];
  readonly logins: SecurityDetector['logins'];
}

/** Replays events through the daemon's detector. Nobody accepts an incident, and a block stops no later event. */
export function backtestSecurity(events: readonly SecurityObservation[]): SecurityBacktest {
  const detector = new SecurityDetector();
  // The detector keeps only the newest steps of an intrusion.
  const found = new Map<string, Map<string, Step>>();
  const lastSeenIn = new Map<string, Map<string, Step>>();
  const blocked = new Map<string, number>();
  for (const event of events.toSorted((a, b) => a.observedAtMs - b.observedAtMs)) {
    for (const { step, intrusion } of detector.take(event)) {
      const steps = found.get(intrusion.id) ?? new Map<string, Step>();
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
  }
  const isUser = (address: string) =>
    !blocked.has(address) && detector.vouched.guessing.known.get(address) !== undefined;
  const incidents = [...found.values()].flatMap((steps) => summaryOf([...steps.values()], isUser) ?? []);
  const wouldBlock = [...blocked].map(([address, atMs]) => ({ address, atMs }));
  return { incidents: incidents.sort((a, b) => a.sinceMs - b.sinceMs), wouldBlock, logins: detector.logins };
}

const namesMax = 1_000;
const union = (...lists: (readonly string[])[]) => [...new Set(lists.flat())];

function combined(earlier: Step, later: Step): Step {
  const [addresses, accounts] = [union(earlier.addresses, later.addresses), union(earlier.accounts, later.accounts)];
  const severity = Math.min(earlier.severity, later.severity) as Step['severity'];
  return { ...later, severity, addresses: addresses.slice(0, namesMax), accounts: accounts.slice(0, namesMax) };
}

function summaryOf(steps: readonly Step[], isUser: (address: string) => boolean): FoundIntrusion | null {
  const rank = ({ cause }: Step) => securityCauseIds.indexOf(cause!);
  const causes = steps
    .filter(({ cause }) => cause !== null)
    .sort((a, b) => a.severity - b.severity || rank(a) - rank(b));
  const [lead] = causes;
  if (lead === undefined) return null;
  // A user who mistyped during a distributed attack took no part in it.
  const addresses = causes.flatMap((step) =>
    step.addresses.length > 1 ? step.addresses.filter((one) => !isUser(one)) : step.addresses,
  );
  return {
    cause: lead.cause!,
    severity: lead.severity,
    sinceMs: causes.reduce((first, { sinceMs }) => Math.min(first, sinceMs), lead.sinceMs),
    addresses: union(addresses).filter((one) => canonicalAddress(one) !== null),
    accounts: union(causes.flatMap(({ accounts }) => accounts)),
    steps: steps.map((step) => ({ ...step, atMs: timeOf(step) })).sort((a, b) => a.atMs - b.atMs),
  };
}
