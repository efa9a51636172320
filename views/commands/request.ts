import type { AgentCommand } from '../../model/command.ts';
import { noIncident } from '../../model/entity.ts';

/** The request by which the HTTP API takes a command: a POST if it has a body. Null if the command table lacks it. */
export function httpRequestOf(command: AgentCommand): { readonly path: string; readonly body?: object } | null {
  const incident =
    'incidentId' in command && command.incidentId !== noIncident ? `/v1/incidents/${command.incidentId}` : '/v1';
  switch (command.type) {
    case 'answer': {
      const { answer, planHash, reason } = command;
      return { path: `/v1/approvals/${command.decisionId}/answer`, body: { answer, planHash, reason } };
    }
    case 'pause':
    case 'resume':
    case 'release': {
      const { type, ...body } = command;
      return { path: `/v1/${type}`, body };
    }
    case 'hold':
      return { path: '/v1/hold', body: { entity: command.entity, ...timed(command) } };
    case 'own':
      return command.offer ? null : { path: `${incident}/own`, body: {} };
    case 'feedback': {
      const { says, cause, why } = command;
      return { path: `${incident}/feedback`, body: { says, why, ...(cause && { cause }) } };
    }
    case 'override':
      return { path: `${incident}/override`, body: command.lift === null ? {} : timed(command.lift) };
    case 'mute':
    case 'silence':
      return { path: `${incident}/${command.type}`, body: timed(command) };
    case 'resume-incident':
      return { path: `${incident}/resume`, body: { why: command.why } };
    case 'accept':
      return { path: `${incident}/${command.type}`, body: { why: command.why } };
    case 'adopt-change':
    case 'give-back': {
      const { type, ...body } = command;
      return { path: `/v1/outstanding/${type === 'give-back' ? type : 'adopt'}`, body };
    }
    case 'list-moves':
      return { path: `${incident}/moves` };
    case 'propose': {
      const { steps, ...rest } = command.proposal;
      return {
        path: `${incident}/proposals${command.dryRun ? '/check' : ''}`,
        body: rest.undo ? rest : command.proposal,
      };
    }
    case 'offer-again':
      return { path: `/v1/decisions/${command.id}/offer-again`, body: {} };
    case 'draft-plan':
      return { path: `${incident}/drafts`, body: {} };
    default:
      return null;
  }
}

const timed = ({ forMs, why }: { forMs: number; why: string }) => ({ for: `${forMs}ms`, why });
