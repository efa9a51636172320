import type { Context } from 'hono';
import type { AccessEnv } from '../api/access.ts';
import { checkedBody, readJson } from '../api/body.ts';
import { commandBytesMax, endpoints } from '../api/endpoints.ts';
import type { ApiParts } from '../api/handler.ts';
import { accepted, incidentOf } from '../api/handlers/commands.ts';
import { listMoves, proposalHandlers } from '../api/handlers/proposals.ts';
import type { Proposed } from '../api/responses.ts';
import { inLanguage, type Spoken } from '../model/words/language.ts';
import { rehearsalDialog } from './screens/propose.ts';

/** The API's dry run, answered with the dialog that shows it: all markup comes from the daemon. */
export function rehearsalHandler(parts: ApiParts): (context: Context<AccessEnv>, spoken: Spoken) => Promise<Response> {
  const { checkProposal } = proposalHandlers(parts);
  return async (context, spoken) => {
    const id = incidentOf(parts.agent, context.req.param('id')!);
    const body = checkedBody(endpoints.checkProposal.body, await readJson(context.req.raw, commandBytesMax));
    const result = (await inLanguage(spoken, () => checkProposal({ context, id, body, query: undefined }))) as Proposed;
    const { moves = [] } = accepted(await listMoves(parts.agent, context, id));
    return context.json({ dialog: inLanguage(spoken, () => rehearsalDialog(id, result, moves)).markup });
  };
}
