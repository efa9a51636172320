import { dirname } from 'node:path';
import type { EntityRef } from '../../model/entity.ts';
import type { AgentRecord } from '../../model/record.ts';
import { Findings } from '../../test/recordings/harness/findings.ts';
import { engines } from './engines.ts';
import { repairPlanOf } from './journal.ts';
import { type Move, moveKindsOf } from './move.ts';
import type { Recording, Truth } from './recording.ts';
import type { Stack } from './stack.ts';

export const stages = ['detected', 'located', 'offered'] as const;

export interface Score extends Readonly<Record<(typeof stages)[number], boolean>> {
  readonly id: string;
  readonly falseIncidents: number;
  /** Opened for the fault, and not merged into another. */
  readonly incidents: number;
  readonly culprit: string | null;
  readonly firstOffer: string | null;
  readonly firstOfferAfterMs: number | null;
}

/** The same rule for the agent and the baselines: one culprit and one offer. Of two overlapping faults, either counts. */
export function judge(
  truth: Truth,
  culprit: string | null,
  moves: readonly Move[],
): Pick<Score, 'located' | 'offered'> {
  const located = culprit !== null && truth.culprits.includes(culprit);
  const cures = (move: Move) => truth.cures.some(({ kind, service }) => kind === move.kind && service === move.service);
  return { located, offered: located && truth.isCurable && moves.some(cures) };
}

/** The first plan that the guard let run or put to a person. */
export function firstOfferOf(records: readonly AgentRecord[], fromMs: number) {
  for (const record of records) {
    if (record.type !== 'verdict' || record.atMs < fromMs || record.effect === 'deny') continue;
    const plan = repairPlanOf(records, record);
    if (plan) return { ...plan, offeredAtMs: record.atMs, effect: record.effect };
  }
  return undefined;
}

/**
 * The agent's culprit is the one that it names with its first offer, or else at the end. That is the model's if it has
 * replied by then, and otherwise the cause behind the offer, or the cause of the most severe incident.
 */
export function scoreJournal(
  stack: Stack,
  truth: Truth,
  { cluster, faultsAtMs, endsAtMs }: Pick<Recording, 'cluster' | 'faultsAtMs' | 'endsAtMs'>,
  journal: readonly AgentRecord[],
): Score {
  // A ConfigMap need not bear the name of the service whose file it holds.
  const spoiledIn = (id: string) =>
    truth.faults.find(
      ({ injector, detail }) => injector === 'spoil-file' && id.endsWith(`ConfigMap/${cluster}/${dirname(detail)}`),
    );
  const serviceOf = ({ kind, id }: EntityRef) =>
    kind === 'queue'
      ? (stack.queues[id] ?? id)
      : (spoiledIn(id)?.service ?? engines[stack.engine].serviceOf(cluster, id));
  const [faultAtMs = Number.POSITIVE_INFINITY] = faultsAtMs;
  const findings = new Findings();
  findings.records.push(...journal.filter(({ atMs }) => atMs <= endsAtMs));
  const earlier = findings.before(faultAtMs).incidents();
  const knownSignals = new Set(earlier.flatMap(({ signalIds }) => signalIds));
  const incidents = findings
    .incidents()
    .filter(({ signalIds }) => truth.hurts && signalIds.some((id) => !knownSignals.has(id)));
  const [leading] = incidents
    .filter(({ cause, resolution }) => cause && resolution !== 'merged')
    .sort((a, b) => Number(a.resolvedAtMs !== null) - Number(b.resolvedAtMs !== null) || a.severity - b.severity);
  const detected = incidents.length > 0;
  const offer = firstOfferOf(findings.records, faultAtMs);
  const reply = findings.records
    .flatMap((record) => (record.type === 'advice' && record.draft?.advice ? record : []))
    .findLast(({ atMs }) => atMs >= faultAtMs && atMs <= (offer?.offeredAtMs ?? endsAtMs));
  const blamed = reply ? reply.draft?.culprit : (offer?.cause ?? leading?.cause)?.entity;
  const culprit = detected && blamed ? serviceOf(blamed) : null;
  const steps = offer?.steps ?? [];
  const moves = steps.flatMap((step) =>
    moveKindsOf(step).map((kind) => ({ kind, service: serviceOf(step.action.target) })),
  );
  const firstOffer =
    [...new Set(steps.map(({ action }) => `${action.name} ${serviceOf(action.target)}`))].join(', ') || null;
  return {
    id: truth.id,
    detected,
    ...judge(truth, culprit, moves),
    falseIncidents: earlier.length,
    incidents: incidents.filter(({ resolution }) => resolution !== 'merged').length,
    culprit,
    firstOffer,
    firstOfferAfterMs: offer ? offer.offeredAtMs - faultAtMs : null,
  };
}
