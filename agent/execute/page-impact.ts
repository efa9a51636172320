import type { Incident } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import { dated } from '../knowledge/dated-figures.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import { incidentHeadline, titleCauseOf } from '../knowledge/incident-title.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { signalImpactTitle } from '../knowledge/quorum-impact.ts';

interface Scope {
  readonly knowledge: Knowledge;
  readonly monitor: { readonly inventory: Inventory | null };
}

const linesMax = 2;

/** The lost quorums of the groups that the cause is a member of. Another member's incident may hold the signal. */
export function lostQuorums({ knowledge, monitor }: Scope, incident: Incident): Signal[] {
  const memberId = titleCauseOf(knowledge, incident)?.entity.id;
  const groups = monitor.inventory?.replicaGroups.filter(({ members }) =>
    members.some((one) => one.instanceId === memberId),
  );
  if (!groups?.length) return [];
  return [...knowledge.signals.values()].filter(
    (one) => isQuorumLost(one) && groups.some(({ id }) => id === one.entity.id),
  );
}

const isQuorumLost = ({ kind, severity }: Signal) => kind === 'quorum-at-risk' && severity === 'critical';

/** What users lose through this incident, the worst first. A page may go to one team, so other incidents stay out. */
function impactSignals(scope: Scope, incident: Incident): Signal[] {
  if (incident.resolvedAtMs !== null) return [];
  const own = incident.signalIds.flatMap((id) => scope.knowledge.signals.get(id) ?? []);
  const ofKind = (kind: Signal['kind']) => own.filter((one) => one.kind === kind);
  return [
    ...new Set([
      ...own.filter(isQuorumLost),
      ...lostQuorums(scope, incident),
      ...ofKind('slo-burn'),
      ...ofKind('quorum-at-risk'),
    ]),
  ];
}

/** The title of every page about an incident. A pager shows nothing else on a phone's lock screen. */
export function pageTitleOf({ knowledge }: Pick<Scope, 'knowledge'>, incident: Incident): Statement {
  return statement('about', { what: incident.id, why: incidentHeadline(knowledge, incident) });
}

/** How far the impact goes, and the requests of other incidents whose approval would help the same quorum. */
export function describeImpactForPage(scope: Scope, incident: Incident, nowMs = incident.atMs): Statement[] {
  const signals = impactSignals(scope, incident);
  const others = signals.some(isQuorumLost)
    ? openIncidents(scope.knowledge).filter(({ id }) => id !== incident.id)
    : [];
  const requests = others.flatMap((other) => {
    const decision = lastDecision(scope.knowledge, other);
    if (decision?.approval?.state !== 'requested' || !lostQuorums(scope, other).some((one) => signals.includes(one)))
      return [];
    const does = statement('each', {
      all: decision.plan.steps.map(({ action }) => statement('action', { spec: action })),
    });
    return templated(phrase('For the same quorum, {0} needs approval: {1}'), decision.id, does);
  });
  return [
    ...signals
      .slice(0, linesMax)
      .map((one) => templated('{0} ({1})', signalImpactTitle(one), dated(one.explanation, one.atMs, nowMs))),
    ...requests.slice(0, linesMax),
  ];
}
