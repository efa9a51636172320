import { entityKey } from '../../model/entity.ts';
import { phrase, translated } from '../../model/messages/language.ts';
import { type TableCell, tableCell } from './table.ts';
import type { SpanStyle } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';

/** The displayed health of an entity. It is `unknown`, never `ok`, if there has been no data for a minute. */
export type HealthState = 'ok' | 'warn' | 'acting' | 'down' | 'unknown';

/** How many of a component's instances are running. */
export type InstanceAvailability = 'all' | 'some' | 'none';

/** Data age from which health is shown as unknown, ms. */
export const staleDataAfterMs = 60_000;

const shown: Readonly<
  Record<HealthState, { readonly mark: string; readonly text: string; readonly style: SpanStyle }>
> = {
  ok: { mark: '..', text: phrase('.. ok'), style: 'good' },
  warn: { mark: '! ', text: phrase('!  warn'), style: 'warn' },
  acting: { mark: 'A ', text: phrase('A  acting'), style: 'acting' },
  down: { mark: 'X ', text: phrase('X  down'), style: 'bad' },
  unknown: { mark: '? ', text: phrase('?  unknown'), style: 'dim' },
};

const worstFirst: readonly HealthState[] = ['down', 'warn', 'acting', 'unknown', 'ok'];

/** The health of a set of entities, from running actions, raised signals, availability and data freshness. */
export function healthLookup(
  snapshot: UiSnapshot,
): (entities: Iterable<string>, up: InstanceAvailability) => HealthState {
  const { decisions, signals } = snapshot.knowledge;
  if (hasNoFreshData(snapshot)) return () => 'unknown';
  const running = [...decisions.values()].flatMap(({ actions, outcome }) => (outcome ? [] : [...actions.values()]));
  const acting = new Set<string>(running.map(({ spec }) => entityKey(spec.target)));
  const raised = new Set<string>(
    [...signals.values()].flatMap(({ severity, entity }) => (severity === 'info' ? [] : entityKey(entity))),
  );
  return ([...keys], up) => {
    if (keys.some((key) => acting.has(key))) return 'acting';
    if (up === 'none') return 'down';
    return up === 'some' || keys.some((key) => raised.has(key)) ? 'warn' : 'ok';
  };
}

function hasNoFreshData({ status }: UiSnapshot): boolean {
  const ages = Object.values(status?.dataAgeMs ?? {});
  return ages.length === 0 || ages.every((age) => age === null || age > staleDataAfterMs);
}

export function healthCell(health: HealthState): TableCell {
  const { text, style } = shown[health];
  return tableCell(translated(text), style, worstFirst.indexOf(health));
}

export function healthStateSymbol(health: HealthState): { readonly mark: string; readonly style: SpanStyle } {
  return shown[health];
}
