import type { FaultName } from '../../../model/incident.ts';
import type { PlayedFault, RiskReport } from '../../../model/simulation/risk.ts';
import type { Fault } from '../injectors.ts';

/** Most alarming first. */
export const claims = ['harmful', 'unknown', 'notPlayed', 'harmless'] as const;
export type Claim = (typeof claims)[number];

/** A service of the stack, by the ids that it has in the capture. */
export interface CapturedService {
  readonly workloadId: string;
  readonly instanceIds: readonly string[];
}

/** The played fault that stands for an injector. A report's fault, a cut link and a full disk have none. */
function counterpartOf({ injector, detail }: Fault): FaultName | undefined {
  const kinds: Partial<Record<Fault['injector'], FaultName>> = {
    freeze: 'instance-hang',
    'kill-child': 'instance-crash',
    'delete-object': 'instance-crash',
    'tighten-limit': detail === 'cpu' ? 'slow-service' : 'instance-crash',
    'spoil-setting': 'bad-deploy',
    'spoil-file': 'bad-deploy',
    'bad-image': 'bad-deploy',
  };
  return kinds[injector];
}

export const mostAlarming = (found: readonly Claim[]): Claim | undefined =>
  claims.find((claim) => found.includes(claim));

/** What the report says of the faults of a service that pass the test; undefined if it lists none. */
export function claimAbout(
  { risks, unknown, holds }: RiskReport,
  service: CapturedService | undefined,
  isOfKind: (kind: PlayedFault['fault']) => boolean = () => true,
): Claim | undefined {
  const ids = service ? [service.workloadId, `workload/${service.workloadId}`, ...service.instanceIds] : [];
  const lists = (faults: readonly PlayedFault[]) =>
    faults.some(({ fault, target, alike }) => isOfKind(fault) && [target, ...alike].some((id) => ids.includes(id)));
  if (lists(risks)) return 'harmful';
  if (lists(unknown)) return 'unknown';
  return lists(holds) ? 'harmless' : undefined;
}

/** A fault that is not played counts as called harmless if all that the report says of its service is that. */
export function claimOn(report: RiskReport, fault: Fault, service: CapturedService | undefined): Claim {
  // The size of a recorded surge is not known, so the claim is that some load breaks an SLO.
  if (fault.injector === 'surge') {
    if (report.headroom.length === 0) return 'unknown';
    return report.headroom.some(({ isLowerBound }) => !isLowerBound) ? 'harmful' : 'harmless';
  }
  const counterpart = counterpartOf(fault);
  const direct = claimAbout(report, service, (kind) => kind === counterpart || kind === 'any');
  return direct ?? (claimAbout(report, service) === 'harmless' ? 'harmless' : 'notPlayed');
}
