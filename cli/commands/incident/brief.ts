import type { Brief } from '../../../model/plans/brief.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import { type CliIo, exitCodes, printResult } from '../../io.ts';

/** Only a running agent has the series and the logs that a brief is made from. */
export async function incidentBriefCommand(io: CliIo, [given = '']: readonly string[]): Promise<number> {
  const id = parseIncidentIdArgument(given);
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, `/v1/incidents/${id}/brief`);
  if (answer === null) throw noDaemonError(config);
  const brief = responseBodyOrThrow(answer) as Brief;
  printResult(io, brief, () => brief.text.trimEnd());
  return exitCodes.done;
}
