import type { Config } from '../../../config/config.ts';
import { openStateDir, stateFiles } from '../../../config/state-files.ts';
import { parseDurationMs } from '../../../config/units.ts';
import { type AgentCommand, unsilenceMs } from '../../../model/command.ts';
import { type EntityKind, type EntityRef, entityKinds } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import { fileKillSwitch } from '../../../stores/kill-switch-file.ts';
import { readLeaseHolder } from '../../../stores/lease-sqlite.ts';
import type { PostgresDatabase } from '../../../stores/postgres/database.ts';
import {
  engageKillSwitchInDatabase,
  killSwitchOnlyLocalError,
  SharedKillSwitch,
} from '../../../stores/postgres/stop.ts';
import { httpRequestOf } from '../../../views/commands/request.ts';
import { findEntities, formatEntityCandidates } from '../../../views/impact.ts';
import { loadConfig } from '../../config-file.ts';
import {
  getFromDaemon,
  noDaemonError,
  postToDaemon,
  responseBodyOrThrow,
  sendDaemonCommand,
} from '../../daemon-client.ts';
import { withDatabase } from '../../database.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';
import { withIntegrations } from '../../with-integrations.ts';

/**
 * `homeostat pause`. With `--now`, it first writes the emergency stop file, which works without a daemon and on a full
 * disk.
 */
export async function pauseCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const why = args[0] ?? textOption(options, 'why') ?? 'paused from the command line';
  const stateDir = textOption(options, 'stateDir');
  if (options.now !== true && stateDir !== null) throw usageError('--state-dir', t`--now is missing`, t`add --now`);
  if (options.now !== true) return submit(io, { type: 'pause', why, now: false });
  const { findEmergencyStopTarget } = await import('./stop-target.ts');
  const { config, knowsAddress, missesStore } = findEmergencyStopTarget(await withIntegrations(io), stateDir);
  const problem = engageStop(config, why);
  const isAccepted = knowsAddress && (await tryPauseDaemon(io, config, { why, now: true }));
  if (config.store) return stopAllReplicas(io, config, why, problem, isAccepted);
  if (problem !== null && !isAccepted) throw notStoppedError(io, config, problem);
  if (missesStore && !isAccepted)
    throw new CliError(exitCodes.failed, { ...killSwitchOnlyLocalError(null), where: 'store' });
  const message =
    problem === null
      ? t`STOP is written to ${config.stateDir}; no action runs until homeostat resume`
      : t`the daemon has paused until homeostat resume, but STOP is not written: ${problem}`;
  printResult(io, { message, daemon: isAccepted }, () => message);
  return exitCodes.done;
}

/**
 * Stops all agent processes by storing the emergency stop in their shared database. If the daemon did not accept the
 * pause, this command writes to the database directly.
 */
async function stopAllReplicas(
  io: CliIo,
  config: Config,
  why: string,
  problem: string | null,
  daemon: boolean,
): Promise<number> {
  const storeStop = ({ query }: PostgresDatabase, agent: string) =>
    problem === null
      ? new SharedKillSwitch(config.stateDir).publish(query, agent)
      : engageKillSwitchInDatabase(query, agent, why);
  try {
    if (!daemon) await withDatabase(config, storeStop, 5_000);
  } catch (error) {
    io.log((error as Error).message);
    if (problem !== null) throw notStoppedError(io, config, problem);
    throw new CliError(exitCodes.failed, { ...killSwitchOnlyLocalError(null), where: 'store' });
  }
  const message = t`STOP is stored in the database; no agent replica acts until homeostat resume`;
  printResult(io, { message, daemon }, () => message);
  return exitCodes.done;
}

/**
 * Writes the emergency stop file.
 * @returns the system's error message, or null on success
 */
function engageStop(config: Config, why: string): string | null {
  try {
    openStateDir(config);
    fileKillSwitch(config.stateDir).engage(why);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Builds the error for an emergency stop file that could not be written. Its hint tells the operator to kill the active
 * agent process.
 */
function notStoppedError(io: CliIo, { stateDir }: Config, problem: string): CliError {
  const { lease, stop } = stateFiles(stateDir);
  const [host, pid] = readLeaseHolder(lease, io.nowMs())?.split('/') ?? [];
  const which = pid === undefined ? t`every \`homeostat run\` process of this cluster` : t`on ${host}: kill ${pid}`;
  const hint = t`stop the active process (${which}); it also stops by itself if it cannot write its journal`;
  return new CliError(exitCodes.failed, { code: 'STOP_NOT_WRITTEN', message: problem, where: stop, hint });
}

/**
 * Asks the daemon to pause, and returns whether it accepted. A failure is only logged, because the emergency stop file
 * works without the daemon.
 */
async function tryPauseDaemon(io: CliIo, config: Config, body: object): Promise<boolean> {
  try {
    const response = await postToDaemon(config, '/v1/pause', body);
    if (response !== null) responseBodyOrThrow(response);
    return response !== null;
  } catch (error) {
    io.log(t`the daemon did not accept the pause: ${(error as Error).message}`);
    return false;
  }
}

/** `homeostat resume`. Without a daemon it can only remove the emergency stop file. */
export async function resumeCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const why = args[0] ?? textOption(options, 'why') ?? 'resumed from the command line';
  const response = await postToDaemon(config, '/v1/resume', { why });
  if (response !== null) {
    const { message } = responseBodyOrThrow(response) as { readonly message: string };
    printResult(io, { message }, () => message);
    return exitCodes.done;
  }
  const killSwitch = fileKillSwitch(config.stateDir);
  // Without a daemon, only an emergency stop kept in a local file can be lifted. One kept in the database needs the
  // active agent process.
  if (config.store || killSwitch.engaged() === null) throw noDaemonError(config);
  killSwitch.release();
  const message = t`STOP is removed. No daemon is running; if the agent was also paused, run homeostat resume again once it has started`;
  printResult(io, { message }, () => message);
  return exitCodes.done;
}

export async function holdCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  return submit(io, { type: 'hold', ...timed(options), entity: await namedEntity(config, args[0]!) }, config);
}

export async function releaseHoldCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const why = textOption(options, 'why') ?? 'released from the command line';
  return submit(io, { type: 'release', entity: await namedEntity(config, args[0]!), why }, config);
}

export function restartWorkloadCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  return sendCommandAndPrintReply(io, loadConfig(io), '/v1/restart', {
    workload: args[0],
    why: requiredOption(options, 'why'),
  });
}

export function outstandingChangeCommand(verb: 'adopt' | 'give-back') {
  return (io: CliIo, [change]: readonly string[], options: CliOptions): Promise<number> =>
    submit(io, {
      type: verb === 'adopt' ? 'adopt-change' : verb,
      change: change!,
      why: requiredOption(options, 'why'),
    });
}

export function acceptIncidentCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, { type: 'accept', incidentId: parseIncidentIdArgument(id!), why: requiredOption(options, 'why') });
}

export function acknowledgeCommand(io: CliIo, [id]: readonly string[]): Promise<number> {
  return submit(io, { type: 'own', incidentId: parseIncidentIdArgument(id!) });
}

export function silenceCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, { type: 'silence', incidentId: parseIncidentIdArgument(id!), ...timed(options) });
}

export function unsilenceCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, {
    type: 'silence',
    incidentId: parseIncidentIdArgument(id!),
    forMs: unsilenceMs,
    why: textOption(options, 'why') ?? 'ended from the command line',
  });
}

export function muteCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, { type: 'mute', incidentId: parseIncidentIdArgument(id!), ...timed(options) });
}

export function unmuteCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, {
    type: 'unmute',
    incidentId: parseIncidentIdArgument(id!),
    why: textOption(options, 'why') ?? '',
  });
}

function submit(io: CliIo, command: AgentCommand, config = loadConfig(io)): Promise<number> {
  const { path, body } = httpRequestOf(command)!;
  return sendCommandAndPrintReply(io, config, path, body!);
}

function timed(options: CliOptions) {
  return { forMs: parseDurationMs(requiredDurationOption(options))!, why: requiredOption(options, 'why') };
}

export async function resetCircuitBreakerCommand(
  io: CliIo,
  args: readonly string[],
  options: CliOptions,
): Promise<number> {
  const config = loadConfig(io);
  const why = requiredOption(options, 'why');
  return sendCommandAndPrintReply(io, config, '/v1/breakers/reset', {
    entity: await namedEntity(config, args[0]!),
    why,
  });
}

export function resetTrackRecordCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  return sendCommandAndPrintReply(io, loadConfig(io), '/v1/records/reset', {
    rule: args[0]!,
    why: requiredOption(options, 'why'),
  });
}

export async function sendCommandAndPrintReply(io: CliIo, config: Config, path: string, body: object): Promise<number> {
  const { message } = await sendDaemonCommand(config, path, body);
  printResult(io, { message }, () => message);
  return exitCodes.done;
}

export function requiredDurationOption(options: CliOptions): string {
  const text = requiredOption(options, 'for');
  if (parseDurationMs(text) === null) throw usageError('--for', t`"${text}" is not a duration`, t`such as 30m or 2h`);
  return text;
}

/** Resolves `kind/id` as given, or a bare id that is unique in the inventory. */
async function namedEntity(config: Config, name: string): Promise<EntityRef> {
  const kind = name.slice(0, Math.max(0, name.indexOf('/'))) as EntityKind;
  if (entityKinds.includes(kind)) return { kind, id: name.slice(kind.length + 1) };
  const answer = await getFromDaemon(config, '/v1/inventory');
  if (answer === null) throw noDaemonError(config);
  const found = findEntities(responseBodyOrThrow(answer) as Inventory, name);
  if (found.length > 1) {
    throw usageError(
      '<entity>',
      t`${name} is ambiguous: it matches ${formatEntityCandidates(found)}`,
      t`name it as kind/id`,
    );
  }
  const [entity] = found;
  if (entity !== undefined) return entity;
  throw notFoundError('<entity>', t`the inventory has no ${name}`, 'homeostat map');
}
