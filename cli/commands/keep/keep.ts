import { commandState } from '../../../config/commands/acceptance.ts';
import type { MeasuredRepair } from '../../../daemon/drafts/kept/exact-entry.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import { decisionView } from '../../../views/decision.ts';
import { type IncidentView, incidentView } from '../../../views/incident.ts';
import { repairsToKeep } from '../../../views/repairs-to-keep.ts';
import { parseDecisionIdArgument, parseIncidentIdArgument } from '../../ids.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { sayTo } from '../review/drafting.ts';
import { closingOf, reviewInTerminal } from '../review/review.ts';
import { ReviewSession } from '../review/session.ts';
import { acceptShown, commandItemsNamed, requireAdmin, showItem } from './accept-kept.ts';
import { draftKeptRepair } from './draft-kept.ts';
import { parseRunOption, repairByHandOf, writtenRepairOf } from './measured-repair.ts';
import { repairsToKeepPath } from './queue.ts';

/** `homeostat keep`. It exits with 6 if the repair still waits for review, and with 8 if it could not be accepted. */
export async function keepCommand(io: CliIo, [given = '']: readonly string[], options: CliOptions): Promise<number> {
  const decisionId = /^d-/i.test(given) ? parseDecisionIdArgument(given) : null;
  const run = typeof options.run === 'string' ? parseRunOption(options.run) : null;
  const session = new ReviewSession(io);
  if (options.unattended) requireAdmin(session);
  const incidentId = decisionId ? await incidentOfDecision(session, decisionId) : parseIncidentIdArgument(given);
  const earlier = run || decisionId ? [] : earlierEntriesOf(session, incidentId);
  if (earlier.length > 0) return decide(session, earlier, null, options);
  const incident = await readViewFromDaemonOrJournal(io, session.config(), `/v1/incidents/${incidentId}`, (known) =>
    incidentView(known, incidentId, io.nowMs()),
  );
  const repair = run ? await repairByHandOf(session, incident, run) : await endingRepair(session, incident, decisionId);
  if (repair === null) return keepAsPlaybook(session, incident, decisionId, options);
  return decide(session, await draftKeptRepair(session, repair), repair, options);
}

const quiet = (io: CliIo): CliIo => ({ ...io, log: () => {} });

async function incidentOfDecision(session: ReviewSession, id: DecisionId): Promise<IncidentId> {
  const [io, config] = [quiet(session.io), session.config()];
  const view = await readViewFromDaemonOrJournal(io, config, `/v1/decisions/${id}`, (known) => decisionView(known, id));
  return view.plan.incidentId;
}

/** The entry that was kept from this incident before, after the inspections that it still needs. */
function earlierEntriesOf(session: ReviewSession, id: IncidentId): string[] {
  const { repairs, inspections } = session.commands();
  const repair = repairs.findLast(({ keptFrom, declined }) => keptFrom === id && !declined);
  if (repair === undefined) return [];
  const waiting = inspections.filter(
    (entry) => entry.keptFrom === id && commandState({ kind: 'inspections', entry }) === 'draft',
  );
  return [...waiting, repair].map(({ name }) => name);
}

/** Null if no written repair has ended the incident. */
async function endingRepair(session: ReviewSession, { id }: IncidentView, decisionId: DecisionId | null) {
  const { io } = session;
  const { repairs } = await readViewFromDaemonOrJournal(quiet(io), session.config(), repairsToKeepPath, repairsToKeep);
  const written = repairs.find((one) => one.incidentId === id && one.decisionId === (decisionId ?? one.decisionId));
  if (written === undefined) return null;
  if (!written.isConfirmed && !written.hasDroppedWork)
    sayTo(io, t`The fault ended after this repair, but no counted work has confirmed that the repair ended it.`);
  return writtenRepairOf(session, written);
}

/** What the agent can do by itself needs no command. A playbook says when to do it. */
async function keepAsPlaybook(
  session: ReviewSession,
  incident: IncidentView,
  given: DecisionId | null,
  options: CliOptions,
) {
  const { io } = session;
  const helped = incident.decisions.findLast(({ state }) => state === 'succeeded');
  const from = given ?? helped?.id;
  if (from === undefined) {
    const isJudging = incident.state === 'verifying';
    const isOpen = incident.resolvedAtMs === null;
    throw new CliError(exitCodes.failed, {
      code: 'NOTHING_TO_KEEP',
      message: isOpen
        ? t`no repair has ended ${incident.id} yet`
        : t`the agent ran no repair that ended ${incident.id}`,
      where: incident.id,
      hint: isJudging
        ? t`the agent is still checking its repair; try again once that has ended`
        : t`if you repaired it by hand, add ${'--run SERVICE:COMMAND'}`,
    });
  }
  if (options.unattended || options.yes)
    sayTo(
      io,
      t`${from} ran no written command, so it is kept as a playbook. You load that draft, and write its rule, yourself.`,
    );
  return (await import('../playbook/from.ts')).draftPlaybookCommand(io, 'playbooks', { from });
}

async function decide(
  session: ReviewSession,
  names: readonly string[],
  original: MeasuredRepair | null,
  options: CliOptions,
): Promise<number> {
  const { io } = session;
  const unattended = options.unattended === true;
  if (!options.yes && io.ask) return reviewInTerminal(session, true, { names, unattended });
  const outcomes = options.yes ? await acceptShown(session, names, { unattended, original }) : [];
  if (!options.yes) for (const item of commandItemsNamed(session, names)) showItem(session, item);
  const { lines, ...closing } = await closingOf(session, outcomes);
  const kept = outcomes.find((outcome) => outcome.unattended !== undefined);
  printResult(io, { name: kept?.name ?? names.at(-1), outcomes, ...closing }, () => lines.join('\n'));
  if (options.yes) return kept ? exitCodes.done : exitCodes.findings;
  io.log(t`To decide, run this in a terminal, or add ${'--yes'}.`);
  return exitCodes.waiting;
}
