import { existsSync } from 'node:fs';
import { apiTokenFilePath } from '../../../api/tokens.ts';
import { stepText } from '../../../model/actions/repair-steps.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { durationText, escapeForDisplay } from '../../../model/text.ts';
import type { CommandRow } from '../../../views/command-results.ts';
import { columnLines } from '../../../views/plain-text.ts';
import type { RepairToKeep } from '../../../views/repairs-to-keep.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { CliError } from '../../io.ts';
import { queuedRepairs } from '../keep/queue.ts';
import { writtenEntry } from './commands-file.ts';
import { unmetNeeds } from './decide-command.ts';
import { cardLines, kindOf, wrapped } from './entry-text.ts';
import { type Entry, isWaiting, listEntries, listRoles, type ReviewItem, whyEntryNotAcceptable } from './items.ts';
import { hasAutoRule, loadPolicy } from './repair-rules.ts';
import type { ReviewSession } from './session.ts';

export interface ReviewList {
  readonly waiting: readonly ReviewItem[];
  readonly accepted: readonly Entry[];
  readonly declined: readonly Entry[];
  /** Null if no agent answers. */
  readonly results: readonly CommandRow[] | null;
  /** The repairs that somebody has queued, and that have no entry yet. */
  readonly queued: readonly RepairToKeep[];
  readonly notes: readonly string[];
}

/** What the running agent knows. The review does not need it. */
async function askAgent(session: ReviewSession): Promise<Pick<ReviewList, 'results' | 'queued'>> {
  const [config, nothing] = [session.config(), { results: null, queued: [] }];
  // Before this agent's first start, whatever answers at its port is another one, unless it is installed elsewhere.
  const hasStarted = existsSync(apiTokenFilePath(config.stateDir));
  if (!hasStarted && !session.installed.exists) return nothing;
  try {
    const answer = hasStarted ? await getFromDaemon(config, '/v1/commands') : null;
    const results = answer?.status === 200 ? (answer.body as { commands: CommandRow[] }).commands : null;
    return { results, queued: await queuedRepairs(session) };
  } catch (error) {
    if (error instanceof CliError) return nothing;
    throw error;
  }
}

export async function readList(session: ReviewSession): Promise<ReviewList> {
  const [{ results, queued }, { roles, notes }] = await Promise.all([askAgent(session), listRoles(session)]);
  const entries = listEntries(
    session,
    results?.flatMap(({ name, isSuspect }) => (isSuspect ? name : [])),
  );
  return {
    waiting: [...roles, ...entries.filter(isWaiting)],
    accepted: entries.filter(({ state }) => state === 'accepted'),
    declined: entries.filter(({ state }) => state === 'declined'),
    results,
    queued,
    notes: [...notes, ...unmetNeeds(session)],
  };
}

const isRepair = (item: ReviewItem) => item.kind === 'command' && item.listed.kind === 'repairs';

function contentOf(item: ReviewItem): object {
  switch (item.kind) {
    case 'command':
      return writtenEntry(item.listed.entry);
    case 'path':
      return { workload: item.probe.workload, port: item.probe.port };
    case 'profile':
      return { workloads: item.workloads, file: item.file, text: item.text };
    case 'role':
      return { workload: item.service, why: item.why };
  }
}

export function listJson(session: ReviewSession, { waiting, accepted, declined, results, queued, notes }: ReviewList) {
  const policy = loadPolicy(session.config());
  const rowOf = (item: ReviewItem) => ({
    name: item.name,
    kind: kindOf(item),
    state: item.state,
    ...contentOf(item),
    problem: (item.kind !== 'role' && whyEntryNotAcceptable(session, item)) || undefined,
    unattended: isRepair(item) && item.state === 'accepted' ? hasAutoRule(policy, item.name) : undefined,
    last: results?.find(({ name }) => name === item.name),
  });
  const { unprobed } = session.commands();
  return {
    waiting: waiting.map(rowOf),
    accepted: accepted.map(rowOf),
    declined: declined.map(rowOf),
    queued,
    unprobed,
    notes,
  };
}

function resultText(row: CommandRow | undefined, nowMs: number): string {
  if (row === undefined) return '-';
  const age = durationText(Math.max(1_000, nowMs - row.atMs));
  return row.result === 'passed' ? t`passed ${age} ago` : t`did not pass ${age} ago: ${row.problem ?? row.result}`;
}

/** What is in force, what is not, and what nothing covers. */
export function decidedLines(session: ReviewSession, list: ReviewList, width: number): string[] {
  const policy = loadPolicy(session.config());
  const rows = list.accepted.map((item) =>
    [
      item.name,
      translated(kindOf(item)),
      isRepair(item)
        ? hasAutoRule(policy, item.name)
          ? t`may run unattended`
          : t`asks first`
        : resultText(
            list.results?.find(({ name }) => name === item.name),
            session.io.nowMs(),
          ),
    ].map((cell) => escapeForDisplay(cell, 200)),
  );
  const declined = list.declined.map(({ name }) => name);
  return [
    ...(rows.length > 0 ? columnLines([phrase('ACCEPTED'), phrase('KIND'), phrase('LAST RESULT')], rows, width) : []),
    ...[
      rows.length > 0 && list.results === null ? t`No agent answers, so there are no results.` : [],
      declined.length > 0 ? t`Rejected or left out: ${declined.join(', ')}` : [],
      list.notes,
    ]
      .flat()
      .flatMap((note) => wrapped('', note, width)),
    ...unprobedLines(session, width),
  ];
}

export function unprobedLines(session: ReviewSession, width: number): string[] {
  const { unprobed } = session.commands();
  return unprobed.length === 0
    ? []
    : [t`No probe covers this work:`, ...unprobed.flatMap((work) => wrapped('  - ', work, width))];
}

/** `--list` shows each waiting entry whole, so that its owner can read it before `--accept`. */
export function listText(session: ReviewSession, list: ReviewList, width: number): string {
  const cards = list.waiting.flatMap((item) => {
    const why = item.kind === 'role' ? null : whyEntryNotAcceptable(session, item);
    return [...cardLines(item, width), ...(why ? wrapped('  ', t`It cannot be accepted: ${why}.`, width) : []), ''];
  });
  const queued = list.queued.flatMap(({ incidentId, queuedBy, steps }) => [
    ...wrapped('', t`${queuedBy} has queued the repair of ${incidentId}.`, width),
    ...steps.flatMap((step) => wrapped('  | ', stepText(step), width)),
    ...wrapped('  ', t`To draft and accept it: ${`homeostat keep ${incidentId}`}`, width),
    '',
  ]);
  const closing = wrapped('', waitingText(list.waiting, list.queued), width);
  return [...cards, ...queued, ...decidedLines(session, list, width), ...closing].join('\n');
}

export function waitingText(waiting: readonly ReviewItem[], queued: readonly RepairToKeep[] = []): string {
  const counts = [...Map.groupBy(waiting, kindOf)].map(([kind, { length }]) => `${translated(kind)} ${length}`);
  if (queued.length > 0) counts.push(`${t`queued repair`} ${queued.length}`);
  return counts.length === 0 ? t`Nothing waits for review.` : t`Waiting for review: ${counts.join(', ')}.`;
}
