import { existsSync } from 'node:fs';
import { apiTokenFilePath } from '../../../api/tokens.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { durationText, escapeForDisplay } from '../../../model/text.ts';
import type { CommandRow } from '../../../views/command-results.ts';
import { columnLines } from '../../../views/plain-text.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { CliError } from '../../io.ts';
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
  readonly notes: readonly string[];
}

async function lastResults(session: ReviewSession): Promise<readonly CommandRow[] | null> {
  const config = session.config();
  // Before this agent's first start, whatever answers at its port is another one.
  if (!existsSync(apiTokenFilePath(config.stateDir))) return null;
  try {
    const answer = await getFromDaemon(config, '/v1/commands');
    return answer?.status === 200 ? (answer.body as { commands: CommandRow[] }).commands : null;
  } catch (error) {
    // The review does not need the agent.
    if (error instanceof CliError) return null;
    throw error;
  }
}

export async function readList(session: ReviewSession): Promise<ReviewList> {
  const [results, { roles, notes }] = await Promise.all([lastResults(session), listRoles(session)]);
  const entries = listEntries(
    session,
    results?.flatMap(({ name, isSuspect }) => (isSuspect ? name : [])),
  );
  return {
    waiting: [...roles, ...entries.filter(isWaiting)],
    accepted: entries.filter(({ state }) => state === 'accepted'),
    declined: entries.filter(({ state }) => state === 'declined'),
    results,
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

export function listJson(session: ReviewSession, { waiting, accepted, declined, results, notes }: ReviewList) {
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
  return { waiting: waiting.map(rowOf), accepted: accepted.map(rowOf), declined: declined.map(rowOf), unprobed, notes };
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
  return [...cards, ...decidedLines(session, list, width), ...wrapped('', waitingText(list.waiting), width)].join('\n');
}

export function waitingText(waiting: readonly ReviewItem[]): string {
  const counts = [...Map.groupBy(waiting, kindOf)].map(([kind, { length }]) => `${translated(kind)} ${length}`);
  return waiting.length === 0 ? t`Nothing waits for review.` : t`Waiting for review: ${counts.join(', ')}.`;
}
