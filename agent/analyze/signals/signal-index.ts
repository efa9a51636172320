import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Signal, SignalKind } from '../../../model/signal.ts';

/* Each list is indexed when it is first asked, and must not change afterwards. The results keep the order of the list. */

const byEntityId = memoizeWeak((signals: readonly Signal[]) => Map.groupBy(signals, ({ entity }) => entity.id));
const byKind = memoizeWeak((signals: readonly Signal[]) => Map.groupBy(signals, ({ kind }) => kind));
const placesById = memoizeWeak((signals: readonly Signal[]) => Map.groupBy(signals.keys(), (at) => signals[at]!.id));

export const signalsAbout = (signals: readonly Signal[], { kind, id }: EntityRef): Signal[] =>
  byEntityId(signals)
    .get(id)
    ?.filter(({ entity }) => entity.kind === kind) ?? [];

export const signalsOfKind = (signals: readonly Signal[], kind: SignalKind): readonly Signal[] =>
  byKind(signals).get(kind) ?? [];

export const signalsWithIds = (signals: readonly Signal[], ids: Iterable<string>): Signal[] =>
  [...ids]
    .flatMap((id) => placesById(signals).get(id) ?? [])
    .sort((a, b) => a - b)
    .map((at) => signals[at]!);
