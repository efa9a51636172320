import type { ApiCaller } from '../api/access.ts';
import { apiEndpoints } from '../api/endpoints.ts';
import { sessionCommands } from '../api/session-commands.ts';
import { hasScope } from '../api/tokens.ts';
import type { AgentApi } from '../views/agent-api.ts';

/**
 * Hides the buttons that the viewer's scopes or role rule out. It works on the finished markup, which is cached for all
 * viewers. An anonymous viewer keeps them, because they lead to the sign-in.
 */
export function withUsableButtons(markup: string, agent: AgentApi, caller: ApiCaller | null): string {
  if (caller === null) return markup;
  const user = { id: caller.personId, via: 'page' } as const;
  const refused = [...sessionCommands]
    .filter(
      ([name, type]) =>
        !hasScope(caller, apiEndpoints[name].scope) || !agent.mayRun(user, caller.liveGroups ?? new Map(), type),
    )
    .map(([name]) => apiEndpoints[name].path.replace(':id', '[^"/]+'));
  if (refused.length === 0) return markup;
  return markup.replace(new RegExp(`<button data-posts="(?:${refused.join('|')})"`, 'g'), '$& hidden disabled');
}
