import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { stateFiles } from '../../config/state-files.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { createKnowledgeSnapshotWriter, restoreKnowledgeFromJournalFile } from '../../stores/snapshot-file.ts';

export type Commit = { readonly atMs: number; readonly records: readonly AgentRecord[] };

/** What the real loop journals on a simulated cluster. */
export function recordCommits(preset: string, minutes: number, faults: readonly string[]): Commit[] {
  const parsed = parseScenario(
    `{ version: 1, name: ageing, duration: ${minutes}m, scrapeInterval: 15s, cluster: { preset: ${preset} }, faults: [${faults}] }`,
    'ageing.yaml',
  );
  const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim/policy.yaml'), playbooks: [] });
  if (!parsed.ok || !loaded.ok) throw new Error(JSON.stringify(parsed.ok ? loaded : parsed));
  const world = createSimWorld({ scenario: parsed.scenario, seed: 1 });
  const rows: JournalRow[] = [];
  attachAgentToSimulation(world, { ...loaded.files, tickMs: 5_000, onRow: (row) => rows.push(row) });
  world.runUntilMs(world.startMs + minutes * minuteMs);
  return [...Map.groupBy(rows, ({ atMs }) => atMs)].map(([atMs, same]) => ({
    atMs,
    records: same.map(({ record }) => record),
  }));
}

const faultKinds = ['instance-crash', 'memory-leak, rate: 60MiB/min', 'instance-hang'];

/** A day of 60 nodes: two hours with a dozen faults, then a quiet hour over and over. */
export function recordBusyDay(): Commit[] {
  const faults = Array.from(
    { length: 12 },
    (_, i) => `{ at: ${10 + 7 * i}m, target: worker-${(i % 10) + 1}-${(i % 6) + 1}, kind: ${faultKinds[i % 3]} }`,
  );
  const commits = recordCommits('stream-large', 180, faults);
  const quiet = JSON.stringify(commits.filter(({ atMs }) => atMs > commits[0]!.atMs + 120 * minuteMs));
  const hours = Array.from({ length: 21 }, (_, hour): Commit[] =>
    JSON.parse(shifted(quiet, (hour + 1) * 60 * minuteMs)),
  );
  return [...commits, ...hours.flat()];
}

const shifted = (json: string, byMs: number) =>
  json.replace(/(?<![\w.])1[6-9]\d{11}(?!\w)/g, (atMs) => String(Number(atMs) + byMs));

/**
 * Repeats a day up to `endMs`, each time with new ids and pod names, through the daemon's journal and snapshot writer.
 * @param rowsPerSnapshot defaults to the daemon's
 */
export function writeHistory(
  stateDir: string,
  day: readonly Commit[],
  days: number,
  endMs: number,
  rowsPerSnapshot?: number,
): void {
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  const path = stateFiles(stateDir).journal;
  const journal = openSqliteJournal(path, { anchor: null });
  const keep = createKnowledgeSnapshotWriter(
    path,
    journal,
    restoreKnowledgeFromJournalFile(path, journal),
    rowsPerSnapshot,
  );
  // One commit for ten minutes, or writing a year would be mostly waiting for the disk.
  const batches = Map.groupBy(day, ({ atMs }) => Math.floor(atMs / (10 * minuteMs))).values();
  const json = JSON.stringify(
    [...batches].map((all) => ({ atMs: all.at(-1)!.atMs, records: all.flatMap((one) => one.records) })),
  );
  const ids = /\b(INC|D)-0*([1-9]\d*)/g;
  const perDay: Record<string, number> = {};
  for (const [, kind, number] of json.matchAll(ids)) perDay[kind!] = Math.max(perDay[kind!] ?? 0, Number(number));
  for (let past = 0; past < days; past++) {
    const text = shifted(json, Math.floor(endMs - (days - past) * dayMs - day[0]!.atMs))
      .replace(
        ids,
        (_, kind, number) =>
          `${kind}-${String(Number(number) + past * perDay[kind]!).padStart(kind === 'D' ? 1 : 4, '0')}`,
      )
      .replace(/\b(worker-\d+)-(\d+)/g, `$1-${past + 1}0$2`);
    for (const { atMs, records } of JSON.parse(text) as Commit[])
      for (const row of journal.append(atMs, records)) keep(row);
  }
  journal.close();
}
