import type { Config } from '../../../config/config.ts';
import { openStateDir, stateFiles } from '../../../config/state-files.ts';
import { t } from '../../../model/messages/language.ts';
import { fileKillSwitch } from '../../../stores/kill-switch-file.ts';
import { readLeaseHolder } from '../../../stores/lease-sqlite.ts';
import type { PostgresDatabase } from '../../../stores/postgres/database.ts';
import {
  engageKillSwitchInDatabase,
  killSwitchOnlyLocalError,
  SharedKillSwitch,
} from '../../../stores/postgres/stop.ts';
import { postToDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { withDatabase } from '../../database.ts';
import { CliError, type CliIo, exitCodes, printResult } from '../../io.ts';
import { withIntegrations } from '../../with-integrations.ts';
import { findEmergencyStopTarget } from './stop-target.ts';

/** `homeostat pause --now`. It first writes the emergency stop file, which works without a daemon and on a full disk. */
export async function stopEverything(io: CliIo, why: string, stateDir: string | null): Promise<number> {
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
