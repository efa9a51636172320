import { phrase, t } from '../../model/messages/language.ts';
import { changeEndingText, type OutstandingChangeView } from '../../views/outstanding.ts';
import type { Overview } from '../../views/overview.ts';
import { durationCell } from './format.ts';
import { type TuiPanel, tableCell } from './table.ts';

export function outstandingPanel(changes: readonly OutstandingChangeView[], nowMs: number): TuiPanel {
  return {
    key: 'outstanding',
    title: t`OUTSTANDING CHANGES (${changes.length})`,
    note: '',
    isHeadless: true,
    columns: [
      { title: phrase('ACTION'), width: 24, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('LASTS'), width: 5, priority: 1 },
      { title: phrase('WHY'), width: 16, grow: true, priority: 2 },
      { title: phrase('HOW IT ENDS'), width: 24, grow: true, priority: 0 },
    ],
    rows: changes.map((one) => ({
      id: `${one.id} ${one.action}`,
      copyText: one.id,
      change: one,
      opens:
        one.incidentId === null ? { screen: 'entity', id: one.entity } : { screen: 'incident', id: one.incidentId },
      cells: [
        tableCell(one.title),
        durationCell(nowMs - one.sinceMs),
        tableCell(one.reason),
        tableCell(changeEndingText(one)),
      ],
    })),
    empty: t`none`,
    share: 1,
  };
}

export function holdsPanel(holds: Overview['holds'], nowMs: number): TuiPanel {
  return {
    key: 'holds',
    title: t`HOLDS (${holds.length})`,
    note: '',
    columns: [
      { title: phrase('PART'), width: 16, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('LEFT'), width: 5, priority: 0 },
      { title: phrase('WHY'), width: 16, grow: true, priority: 1 },
    ],
    rows: holds.map(({ entity, untilMs, why }) => ({
      id: entity,
      about: entity,
      opens: { screen: 'entity', id: entity },
      cells: [tableCell(entity), durationCell(untilMs - nowMs), tableCell(why)],
    })),
    empty: t`none`,
    share: 1,
  };
}
