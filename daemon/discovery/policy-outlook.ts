import { prospectsOf } from '../../agent/guard/evidence/prospects.ts';
import { measuresOf, type WorkloadMeasures } from '../../agent/guard/evidence/stateless.ts';
import type { MatrixCluster } from '../../agent/guard/policy-analysis/matrix-rows.ts';
import { type MoveOutlook, serviceOutlooks } from '../../agent/guard/policy-analysis/service-outlook.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { type Rendered, renderForDisplay } from '../../model/messages/render.ts';

import type { JoinedScans } from './join-scans.ts';
import type { Stack } from './stack.ts';

/** What the policy that `init` writes would do on each discovered service. */
export function policyOutlookOf(
  policyText: string,
  { stack, joined: { monitor, sources, nowMs } }: { readonly stack: Stack; readonly joined: JoinedScans },
): readonly Rendered<MoveOutlook>[] {
  const compiled = compilePolicy(policyText, 'policy.yaml');
  const { inventory } = monitor;
  if (!compiled.ok || inventory === null) return [];
  const { policy } = compiled;
  const scope = { monitor, topology: topologyOf(inventory), nowMs };
  const own = new Map(
    stack.services
      .filter(({ isManaged, isInfrastructure }) => isManaged && !isInfrastructure)
      .map((service) => [service.id, service]),
  );
  const surveyed = (id: string): WorkloadMeasures => ({
    requests: measuresOf(id, scope).requests || own.get(id)?.requests !== undefined,
    jobs:
      measuresOf(id, scope).jobs ||
      own.get(id)?.isWorker === true ||
      stack.queues.some(({ consumers }) => consumers.includes(id)),
  });
  const cluster: MatrixCluster = {
    inventory,
    canBeDone: (name) => sources.some(({ integration }) => integration.actions.includes(name)),
    prospectsOf: (kind, id) => prospectsOf(kind, id, scope, surveyed(id)),
  };
  return renderForDisplay(
    serviceOutlooks({ policy, mode: policy.mode, platformLimits: '', cluster }).filter(({ service }) =>
      own.has(service),
    ),
  );
}
