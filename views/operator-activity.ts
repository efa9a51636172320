import { decisionsOfIncidents } from '../agent/knowledge/decision-index.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { entityKey } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { phrase, t, translated } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { ControlRecord } from '../model/record.ts';

const controlEventLabels: Readonly<Partial<Record<ControlRecord['event'], string>>> = {
  held: phrase('put it on hold'),
  released: phrase('ended the hold'),
  silenced: phrase('muted its pages and repairs'),
  muted: phrase('muted its pages'),
  unmuted: phrase('unmuted its pages'),
  overridden: phrase('overrode a limit'),
  'stop-after-step': phrase('stopped the plan'),
};

/** Timeline entries for what operators did during an incident, such as approvals, holds and manual changes. */
export function operatorActivity(
  { controls, decisions }: Knowledge,
  incident: Incident,
): { atMs: number; text: string }[] {
  const { id, entity, openedAtMs, resolvedAtMs } = incident;
  // Search all decisions, because the incident's `decisionIds` omits proposals that never ran.
  const own = decisionsOfIncidents({ decisions }, [id]);
  const answers = own.flatMap(({ id: decision, approval }) =>
    (approval?.answers ?? []).map(({ atMs, person, answer }) => ({
      atMs,
      text: answer === 'approve' ? t`${person.id} approved ${decision}` : t`${person.id} denied ${decision}`,
    })),
  );
  const others = controls
    .filter(({ atMs }) => atMs >= openedAtMs && atMs <= (resolvedAtMs ?? atMs))
    .filter((one) => one.incidentId === id || (one.entity !== null && entityKey(one.entity) === entityKey(entity)))
    .flatMap(({ atMs, event, person, why }) => {
      if (event === 'person-change-seen' || event === 'handover-offered' || event === 'accepted')
        return { atMs, text: renderStatement(why) };
      return person === null || !(event in controlEventLabels)
        ? []
        : {
            atMs,
            text: [`${person.id} ${translated(controlEventLabels[event]!)}`, renderStatement(why)]
              .filter(Boolean)
              .join(': '),
          };
    });
  // Feedback is not limited to the incident's duration: most of it arrives after resolution.
  const feedback = controls
    .filter(({ event, incidentId }) => event === 'feedback' && incidentId === id)
    .map(({ atMs, why }) => ({ atMs, text: renderStatement(why) }));
  return [...answers, ...others, ...feedback];
}
