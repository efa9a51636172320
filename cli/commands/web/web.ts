import { apiAddress } from '../../../api/address.ts';
import { t } from '../../../model/messages/language.ts';
import { loadConfig } from '../../config-file.ts';
import { noDaemonError, postToDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, exitCodes, printResult } from '../../io.ts';

/**
 * `homeostat web`. Does not open a browser, because other users of the machine could read the link from the process's
 * arguments.
 */
export async function webSignInCommand(io: CliIo): Promise<number> {
  const config = loadConfig(io);
  const answer = await postToDaemon(config, '/v1/tickets', {});
  if (answer === null) throw noDaemonError(config);
  const { ticket } = responseBodyOrThrow(answer) as { readonly ticket: string };
  printResult(io, { url: `${apiAddress(config)}/#ticket=${ticket}` }, ({ url }) => url);
  io.log(t`This sign-in link works once, and expires in two minutes.`);
  return exitCodes.done;
}
