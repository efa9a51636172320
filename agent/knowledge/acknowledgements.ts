import type { IncidentId } from '../../model/entity.ts';
import type { ControlRecord } from '../../model/record.ts';
import type { Knowledge } from './knowledge.ts';

/** What a person said about an incident, which shows that they know of it. */
export interface Acknowledgement {
  readonly by: string;
  readonly atMs: number;
  /** They left it to the agent: where that does not help, people must be called anew. Otherwise it is theirs. */
  readonly handsBack: boolean;
}

const orders: Readonly<Partial<Record<ControlRecord['event'], Pick<Acknowledgement, 'handsBack'>>>> = {
  owned: { handsBack: false },
  // Brakes are lifted so that the agent can act.
  overridden: { handsBack: true },
  // It keeps everybody quiet for its time, and nobody wants it forgotten afterwards.
  silenced: { handsBack: true },
  muted: { handsBack: true },
};

/** Everything by which people acknowledged an incident, oldest first. */
export function acknowledgementsOf(
  { controls, incidents, decisions }: Pick<Knowledge, 'controls' | 'incidents' | 'decisions'>,
  id: IncidentId,
): Acknowledgement[] {
  const ordered = controls.flatMap(({ incidentId, event, person, atMs }) => {
    const order = incidentId === id && person !== null ? orders[event] : undefined;
    return order === undefined ? [] : [{ by: person!.id, atMs, ...order }];
  });
  const approvals = (incidents.get(id)?.decisionIds ?? []).flatMap((one) => decisions.get(one)?.approval ?? []);
  const answered = approvals.flatMap(({ answers, state }) =>
    answers.map(({ person, atMs, answer }) => ({
      by: person.id,
      atMs,
      handsBack: answer === 'approve' && state !== 'revoked',
    })),
  );
  return [...ordered, ...answered].toSorted((a, b) => a.atMs - b.atMs);
}
