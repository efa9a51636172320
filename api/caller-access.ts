import type { AgentApi } from '../views/agent-api.ts';
import type { InvestigationLookup } from '../views/investigation.ts';
import type { ReadAccess } from '../views/query/read-access.ts';
import { type CommandFilter, commandsUsableBy } from '../views/usable-commands.ts';
import type { ApiCaller } from './access.ts';
import { apiEndpoints } from './endpoints.ts';
import { sessionCommands } from './session-commands.ts';
import { hasScope, readAccessOfScopes } from './tokens.ts';

/** Single sign-on gives every scope, so there the policy's roles and teams decide, as in chat. */
export function readerOf(agent: AgentApi, caller: ApiCaller | null): ReadAccess {
  const { personId: id = 'loopback', scopes = [], liveGroups = new Map() } = caller ?? {};
  return id.startsWith('oidc:') ? agent.readAccessOf({ id, via: 'page' }, liveGroups) : readAccessOfScopes(id, scopes);
}

export function investigationsFor(agent: AgentApi, caller: ApiCaller | null): InvestigationLookup {
  const reader = readerOf(agent, caller);
  return (id) => agent.investigator.investigationOf(id, reader);
}

/** A caller without a token may well have one, so nothing is left out. */
export function commandFilterOf(agent: AgentApi, caller: ApiCaller | null): CommandFilter {
  if (caller === null) return () => true;
  return commandsUsableBy(agent, { id: caller.personId, via: 'api' }, caller.liveGroups ?? new Map(), (wanted) =>
    [...sessionCommands].every(([name, type]) => type !== wanted || hasScope(caller, apiEndpoints[name].scope)),
  );
}
