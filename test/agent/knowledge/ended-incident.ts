import type { ActionSpec } from '../../../model/actions.ts';
import type { Outcome } from '../../../model/outcome.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { hourMs } from '../../../model/time.ts';
import { action, incident, outcome, plan, startMs } from '../../views/records.ts';

interface Details {
  readonly cause?: string;
  readonly mayLose?: string;
  readonly outcome?: Partial<Outcome>;
}

/** The records of an incident up to the offer of a written repair. Each begins an hour after the one before. */
export function offered(number: number, actions: readonly ActionSpec[], details: Details = {}) {
  const { cause = 'Shelf 7 is paused.', mayLose = '' } = details;
  const [incidentId, decisionId, atMs] = [`INC-000${number}`, `D-${number}`, startMs + (number - 1) * hourMs] as const;
  const written = { kind: 'repair', purposes: actions.map(() => 'It resumes the work.'), mayLose, cause } as const;
  const proposal = { source: 'model', by: null, reason: null, steps: [], clears: [], written } as const;
  const steps = actions.map((one, index) => ({ ...plan.steps[0]!, id: `step-${index + 1}`, action: one }));
  return [
    { ...incident, id: incidentId, atMs, openedAtMs: atMs, decisionIds: [decisionId] },
    { ...plan, kind: 'proposal', incidentId, decisionId, atMs, steps, proposal },
  ] as const;
}

/** The records of an incident that a written repair has ended. */
export function endedBy(number: number, actions: readonly ActionSpec[], details: Details = {}): AgentRecord[] {
  const [opened, offer] = offered(number, actions, details);
  const ids = { incidentId: opened.id, decisionId: offer.decisionId, atMs: opened.atMs + 60_000 };
  return [
    opened,
    offer,
    ...offer.steps.map(({ id, action: spec }, index) => ({
      ...action,
      ...ids,
      id: `${offer.decisionId}.${index + 1}` as const,
      stepId: id,
      spec,
    })),
    { ...outcome, ...ids, verifiedBy: 'work', ...details.outcome },
    { ...opened, atMs: ids.atMs, state: 'resolved', resolvedAtMs: ids.atMs, resolution: 'recovered' },
  ];
}
