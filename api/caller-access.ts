import type { AgentApi } from '../views/agent-api.ts';
import type { InvestigationLookup } from '../views/investigation.ts';
import type { ReadAccess } from '../views/query/read-access.ts';
import { agentReadBy } from '../views/query/reported-values.ts';
import { type CommandFilter, commandsUsableBy } from '../views/usable-commands.ts';
import type { ApiCaller } from './access.ts';
import { apiEndpoints } from './endpoints.ts';
import { sessionCommands } from './session-commands.ts';
import { hasScope, readAccessOfScopes } from './tokens.ts';

/** A local caller without a token. */
const anonymous: ApiCaller = { personId: 'loopback', scopes: ['read'] };

/** Single sign-on gives every scope, so there the policy's roles and teams decide, as in chat. */
export function readerOf(agent: AgentApi, caller: ApiCaller | null): ReadAccess {
  const { personId: id, scopes, liveGroups = new Map() } = caller ?? anonymous;
  return id.startsWith('oidc:') ? agent.readAccessOf({ id, via: 'page' }, liveGroups) : readAccessOfScopes(id, scopes);
}

export function investigationsFor(agent: AgentApi, caller: ApiCaller | null): InvestigationLookup {
  const reader = readerOf(agent, caller);
  return (id) => agent.investigator.investigationOf(id, reader);
}

export const agentFor = <Api extends AgentApi>(agent: Api, caller: ApiCaller | null): Api =>
  agentReadBy(readerOf(agent, caller), agent);

export function commandFilterOf(agent: AgentApi, given: ApiCaller | null): CommandFilter {
  const caller = given ?? anonymous;
  return commandsUsableBy(agent, { id: caller.personId, via: 'api' }, caller.liveGroups ?? new Map(), (wanted) =>
    [...sessionCommands].every(([name, type]) => type !== wanted || hasScope(caller, apiEndpoints[name].scope)),
  );
}
