import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { readEntityLogs } from '../../api/read-logs.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { CommandRequest, CommandResult } from '../../model/command.ts';
import type { InvestigationProgress } from '../../model/investigation/investigation.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { TuiDataSource, ViewReader } from '../../tui/source.ts';
import { renderTuiFrame } from '../../tui/view-model/frame.ts';
import { asciiGlyphs, blockGlyphs, type TuiDisplayOptions } from '../../tui/view-model/glyphs.ts';
import { defaultKeymap } from '../../tui/view-model/keymap.ts';
import { wantedView, withLiveView } from '../../tui/view-model/live-views.ts';
import { reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { lineText } from '../../tui/view-model/text.ts';
import type { UiSnapshot } from '../../tui/view-model/ui-snapshot.ts';
import { initialUiState, type UiState } from '../../tui/view-model/ui-state.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { entityListView } from '../../views/entities/list.ts';
import type { EntityListQuery } from '../../views/entities/types.ts';
import { journalQueryContext, type QueryContext } from '../../views/query/query-context.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import type { RecordedDay } from './record-day.ts';

const golden = join(import.meta.dirname, 'golden');

/**
 * Loads a UI snapshot from a recorded journal in `golden/`. The journal is fixed, so that analysis changes do not alter
 * the screens.
 */
export function recordedUiSnapshot(file = 'day.jsonl'): UiSnapshot {
  const [head, ...lines] = readFileSync(join(golden, file), 'utf8').trim().split('\n');
  const { nowMs, status, inventory } = JSON.parse(head!) as Omit<RecordedDay, 'rows'>;
  const rows = lines.map((line) => JSON.parse(line) as JournalRow);
  return { nowMs, status, inventory, rows, ...folded(rows), link: attached(nowMs), day: null };
}

function folded(rows: readonly JournalRow[]): Pick<UiSnapshot, 'knowledge'> {
  const knowledge = createKnowledge();
  for (const { record } of rows) applyRecordToKnowledge(knowledge, record);
  return { knowledge };
}

function attached(nowMs: number): UiSnapshot['link'] {
  return { state: 'attached', where: 'http://127.0.0.1:7433', sinceMs: nowMs, why: null };
}

/** Returns the UI snapshot with these records appended. */
export function withRecords(uiSnapshot: UiSnapshot, records: readonly AgentRecord[]): UiSnapshot {
  const last = uiSnapshot.rows.at(-1)?.seq ?? 0;
  const more = records.map((record, index): JournalRow => {
    return { seq: last + index + 1, atMs: record.atMs, record, prevHash: '', hash: '' };
  });
  const rows = [...uiSnapshot.rows, ...more];
  return { ...uiSnapshot, rows, ...folded(rows) };
}

export interface TestViewOptions {
  readonly columns?: number;
  readonly rows?: number;
  readonly isAscii?: boolean;
  readonly isPlain?: boolean;
  readonly isReadOnly?: boolean;
  readonly isProduction?: boolean;
}

export function createTestView({
  columns = 100,
  rows = 30,
  isAscii = false,
  isPlain = false,
  isReadOnly = false,
  isProduction = false,
}: TestViewOptions = {}): TuiDisplayOptions {
  return {
    columns,
    rows,
    glyphs: isAscii ? asciiGlyphs : blockGlyphs,
    isPlain,
    isReadOnly,
    isProduction,
    keymap: defaultKeymap,
  };
}

/**
 * Returns the UI state after these key presses, with keys named as in the keymap. A longer string that is not a key
 * name is typed as text.
 */
export function pressKeys(
  keys: readonly string[],
  uiSnapshot: UiSnapshot,
  view: TuiDisplayOptions,
  ui: UiState = initialUiState(),
): UiState {
  const withList = (state: UiState) => {
    const request = wantedView(state);
    const list = request?.kind === 'list' && recordedList(uiSnapshot, { kind: request.id });
    return list ? withLiveView(state, request, { list }) : state;
  };
  return keys.reduce((state, key) => withList(reduceKeyPress(state, key, uiSnapshot, view).ui), withList(ui));
}

/** A journal has no series, so CPU and memory are unknown. */
function recordedList({ knowledge, inventory, nowMs }: UiSnapshot, query: EntityListQuery) {
  return inventory && entityListView({ knowledge, inventory, nowMs, stores: [], stale: new Set() }, query);
}

/** The recorded day, with copies of a healthy worker in two namespaces. Every thousandth copy is stopped. */
export function largeUiSnapshot(count: number): UiSnapshot {
  const day = recordedUiSnapshot();
  const { instances, workloads } = day.inventory!;
  const worker = instances.find(({ id }) => id === 'worker-1')!;
  const owners = ['shop/web', 'data/etl'].map((id) => ({ ...workloads.at(-1)!, id, desired: count / 2 }));
  const copies = Array.from({ length: count }, (_, index) => {
    const workloadId = owners[index % 2]!.id;
    return {
      ...worker,
      id: `${workloadId}-${index}`,
      workloadId,
      state: index % 1_000 === 999 ? ('stopped' as const) : worker.state,
    };
  });
  return {
    ...day,
    inventory: { ...day.inventory!, workloads: [...workloads, ...owners], instances: [...instances, ...copies] },
  };
}

export function screenText(uiSnapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): string {
  return renderTuiFrame(uiSnapshot, ui, view)
    .map((line) => lineText(line).trimEnd())
    .join('\n');
}

/** A `TuiDataSource` that shows the snapshot set by the test and records the submitted commands. */
export class FakeUiSource implements TuiDataSource {
  shown: UiSnapshot;
  readonly views: ViewReader = {
    entities: async (query) => recordedList(this.shown, query),
    entity: async () => null,
    card: async (id) => buildApprovalCard(this.shown, id),
  };
  readonly sent: CommandRequest['command'][] = [];
  readonly #investigator = new Investigations({
    queryContext: () => ({
      ...journalQueryContext(this.shown.knowledge, this.shown.nowMs),
      inventory: this.shown.inventory,
    }),
    describe: async () => [],
  });
  readonly #listeners = new Set<() => void>();

  constructor(shown: UiSnapshot) {
    this.shown = shown;
  }

  snapshot(): UiSnapshot {
    return this.shown;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  show(uiSnapshot: UiSnapshot): void {
    this.shown = uiSnapshot;
    for (const listener of this.#listeners) listener();
  }

  submit(command: CommandRequest['command']): Promise<CommandResult> {
    this.sent.push(command);
    return Promise.resolve({ ok: true, message: 'done' });
  }

  ask(text: string, follows: boolean, onProgress: (progress: InvestigationProgress) => void): Promise<unknown> {
    return this.#investigator.ask({ text, follows, place: 'tui', reader: publicReadAccess('test') }, onProgress);
  }

  logs(entity: string) {
    return fakeLogsResponse(this.shown, entity, []);
  }

  async policyMatrix() {
    return null;
  }

  changeTime(): void {
    // The fake source has no clock to change.
  }

  close(): void {
    this.#listeners.clear();
  }
}

/** The logs response of an agent that has received these lines from every instance. */
export function fakeLogsResponse(
  { knowledge, nowMs, inventory }: UiSnapshot,
  entity: string,
  logLines: readonly string[],
) {
  const queryContext: QueryContext = {
    ...journalQueryContext(knowledge, nowMs),
    inventory,
    lines: ({ kind }) => (kind === 'instance' ? logLines : []),
  };
  return readEntityLogs({ queryContext: () => queryContext, describe: async () => [] }, entity);
}
