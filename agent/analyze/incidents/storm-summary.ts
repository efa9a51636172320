import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { SharedTrait, Storm } from '../../../model/incidents/storm.ts';
import { phrase } from '../../../model/messages/language.ts';
import { someNamesOf } from '../../../model/plans/plan-title.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import type { StormIncident } from '../../knowledge/storms.ts';
import { owningTeamOf } from '../../monitor/domains.ts';
import type { Topology } from '../../monitor/topology.ts';
import { servicesBehind } from '../services/service-graph.ts';

type StormBase = Pick<Incident, 'id' | 'openedAtMs' | 'state' | 'decisionIds'> &
  Partial<Pick<Incident, 'severity'>> & { readonly storm: Pick<Storm, 'shared' | 'tier'> & Partial<Storm> };

interface SummaryScope {
  readonly knowledge: Pick<Knowledge, 'drafts' | 'signals' | 'clearedSignals'>;
  readonly topology: Topology;
  readonly nowMs: number;
}

/** The record of an open storm, made from those of its faults. */
export function summarizeStorm(base: StormBase, faults: readonly Incident[], scope: SummaryScope): StormIncident {
  const { id, openedAtMs, state, decisionIds, storm } = base;
  const lead = leadOf(storm, faults, scope);
  const workloadIds = [...new Set(faults.flatMap((fault) => fault.workloadIds ?? []))].sort();
  const { trust, namePrefix } = lead;
  return {
    type: 'incident',
    id,
    atMs: scope.nowMs,
    openedAtMs,
    resolvedAtMs: null,
    state,
    severity: Math.min(base.severity ?? 4, severityOf(faults)) as Incident['severity'],
    title: titleOf(storm.shared[0]!, faults, workloadIds.length, scope),
    entity: entityOf(storm.shared[0]!, lead, faults, scope.topology),
    signalIds: [...new Set(faults.flatMap(({ signalIds }) => signalIds))].sort(),
    decisionIds,
    workloadIds,
    ...(trust && { trust }),
    ...(namePrefix && faults.every((fault) => fault.namePrefix === namePrefix) && { namePrefix }),
    storm: { shared: storm.shared, tier: storm.tier, faultIds: faults.map((fault) => fault.id), leadId: lead.id },
  };
}

/** As for any incident, three components that are down make a SEV2. Forged telemetry must not add up to one. */
function severityOf(faults: readonly Incident[]): number {
  const down = faults.filter(({ severity, trust }) => severity <= 3 && trust !== 'pushed');
  return Math.min(down.length >= 3 ? 2 : 4, ...faults.map(({ severity }) => severity));
}

/** The fault about which the model was asked, or else the one that the others share, or else the first of the most severe. */
function leadOf(
  { shared: [trait], leadId }: StormBase['storm'],
  faults: readonly Incident[],
  { knowledge: { drafts }, topology }: SummaryScope,
): Incident {
  const kept = faults.filter(({ resolution }) => resolution !== 'merged');
  const askedAtMs = ({ id }: Incident) => drafts.get(id)?.at(-1)?.atMs ?? 0;
  const isShared = ({ entity }: Incident) =>
    trait?.kind === 'node'
      ? entity.kind !== 'instance' && entity.kind !== 'workload' && entity.kind !== 'queue'
      : trait?.kind === 'dependency' && servicesBehind(topology, entity).includes(trait.id);
  const [best] = (kept.length > 0 ? kept : faults).toSorted(
    (a, b) =>
      askedAtMs(b) - askedAtMs(a) ||
      Number(isShared(b)) - Number(isShared(a)) ||
      a.severity - b.severity ||
      Number(b.id === leadId) - Number(a.id === leadId),
  );
  return best!;
}

/** Pages are routed by the entity: a storm within one team's workloads goes to that team, and any other to the platform. */
function entityOf(trait: SharedTrait, lead: Incident, faults: readonly Incident[], { inventory }: Topology): EntityRef {
  if (trait.kind === 'dependency') return { kind: 'workload', id: trait.id };
  if (trait.kind === 'node' && trait.id !== '') return { kind: 'node', id: trait.id };
  const teamOf = ({ entity, workloadIds: [id] = [] }: Incident) =>
    owningTeamOf(id === undefined ? entity : { kind: 'workload', id }, inventory);
  const team = teamOf(lead);
  const [workloadId] = lead.workloadIds ?? [];
  const isOfOneTeam = team !== null && workloadId !== undefined && faults.every((fault) => teamOf(fault) === team);
  return isOfOneTeam ? { kind: 'workload', id: workloadId } : { kind: 'cluster', id: inventory.clusterId };
}

function titleOf(trait: SharedTrait, faults: readonly Incident[], workloads: number, scope: SummaryScope): Statement {
  const count = faults.filter(({ resolution }) => resolution !== 'merged').length;
  const affected =
    workloads > 1 ? templated(phrase('{0} workloads'), workloads) : templated(phrase('{0} components'), count);
  switch (trait.kind) {
    case 'dependency':
      return templated(phrase('{0} are affected by a fault of their dependency {1}'), affected, trait.id);
    case 'node':
      return trait.id === ''
        ? templated(phrase('{0} are affected by the loss of {1}'), affected, someNamesOf(lostNodesOf(faults, scope)))
        : templated(phrase('{0} are affected by a fault of their node {1}'), affected, trait.id);
    case 'change':
      return templated(phrase('{0} went wrong after they were changed together'), affected);
    case 'symptom':
      return templated(phrase('{0} have the same fault'), affected);
    default:
      return trait.kind satisfies never;
  }
}

function lostNodesOf(faults: readonly Incident[], { knowledge: { signals, clearedSignals } }: SummaryScope): string[] {
  const lost = faults.flatMap(({ signalIds, entity }) => {
    const down = signalIds
      .flatMap((id) => signals.get(id) ?? clearedSignals.get(id) ?? [])
      .filter(({ kind }) => kind === 'node-down');
    return down.length === 0 && entity.kind === 'node' ? entity.id : down.map((signal) => signal.entity.id);
  });
  return [...new Set(lost)];
}
