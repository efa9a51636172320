import type { IncidentId } from '../../model/entity.ts';
import type { ControlRecord } from '../../model/record.ts';
import { withPartIds } from './incident-queries.ts';
import type { Knowledge } from './knowledge.ts';

/** An operator action that shows awareness of an incident. */
export interface Acknowledgement {
  readonly by: string;
  readonly atMs: number;
  /**
   * True if the operator left the incident to the agent, which pages again if it cannot fix it. False if the operator
   * owns it.
   */
  readonly handsBack: boolean;
}

const acknowledgingEvents: Readonly<Partial<Record<ControlRecord['event'], Pick<Acknowledgement, 'handsBack'>>>> = {
  owned: { handsBack: false },
  // An operator who overrides a limit wants the agent to act, so the agent stays responsible for the incident.
  overridden: { handsBack: true },
  // Silences and mutes are temporary, so paging resumes when they expire.
  silenced: { handsBack: true },
  muted: { handsBack: true },
};

/** All acknowledgements of an incident, oldest first. Those of a merged incident or of a storm's fault count unless it was less severe. */
export function acknowledgementsOf(
  { controls, incidents, decisions }: Pick<Knowledge, 'controls' | 'incidents' | 'decisions'>,
  id: IncidentId,
): Acknowledgement[] {
  const severityOf = (own: IncidentId) => incidents.get(own)?.severity ?? 4;
  const ids = withPartIds({ incidents }, id).filter((own) => severityOf(own) <= severityOf(id));
  const fromControls = controls.flatMap(({ incidentId, event, person, atMs }) => {
    const effect =
      incidentId != null && ids.includes(incidentId) && person !== null ? acknowledgingEvents[event] : undefined;
    return effect === undefined ? [] : [{ by: person!.id, atMs, ...effect }];
  });
  const approvals = ids
    .flatMap((own) => incidents.get(own)?.decisionIds ?? [])
    .flatMap((one) => decisions.get(one)?.approval ?? []);
  const answered = approvals.flatMap(({ answers, state }) =>
    answers.map(({ person, atMs, answer }) => ({
      by: person.id,
      atMs,
      handsBack: answer === 'approve' && state !== 'revoked',
    })),
  );
  return [...fromControls, ...answered].toSorted((a, b) => a.atMs - b.atMs);
}
