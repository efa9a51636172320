import { isPagingAction } from '../../model/actions.ts';
import type { Notification } from '../../model/alerts/paging.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import type { AgentRecord } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';

/** A notice or a page, with what its incident showed when it was sent. */
export interface Message {
  readonly atMs: number;
  readonly kind: Notification['kind'];
  readonly title: string;
  readonly text: string;
  /** The entities that the incident is about. */
  readonly entityIds: readonly string[];
  /** Those of them in which a resource runs out. */
  readonly exhaustedIds: readonly string[];
}

export function messagesOf(journal: readonly AgentRecord[]): Message[] {
  const signals = new Map<string, Signal>();
  const incidents = new Map<string, Extract<AgentRecord, { type: 'incident' }>>();
  const messages = new Map<string, Message>();
  for (const record of journal) {
    if (record.type === 'signal') signals.set(record.id, record);
    if (record.type === 'incident') incidents.set(record.id, record);
    // A message is journaled again with each delivery.
    if (record.type !== 'notification' || record.kind === 'resolve' || messages.has(record.id)) continue;
    const incident = incidents.get(record.incidentId);
    const shown = incident?.signalIds.flatMap((id) => signals.get(id) ?? []) ?? [];
    messages.set(record.id, {
      atMs: record.raisedAtMs,
      kind: record.kind,
      title: record.note.title,
      text: record.note.text,
      entityIds: [...(incident ? [incident] : []), ...shown].map(({ entity }) => entity.id),
      exhaustedIds: shown.filter(exhaustionOfSignal).map(({ entity }) => entity.id),
    });
  }
  return [...messages.values()];
}

export interface Change {
  readonly atMs: number;
  readonly name: string;
  readonly targetId: string;
  /** It took effect, and neither only collected evidence nor took something back. */
  readonly isRepair: boolean;
}

/** The actions that were sent and not refused. Nobody approves in these runs, so all ran unattended. */
export function changesOf(journal: readonly AgentRecord[]): Change[] {
  const actions = journal.filter((record) => record.type === 'action');
  return [...Map.groupBy(actions, ({ id }) => id).values()].flatMap((states) => {
    const { atMs } = states[0]!;
    const { spec, state, ok, purpose } = states.at(-1)!;
    if (state === 'refused' || isPagingAction(spec.name)) return [];
    const isRepair = ok === true && purpose !== 'undo' && !spec.name.startsWith('evidence.');
    return { atMs, name: spec.name, targetId: spec.target.id, isRepair };
  });
}
