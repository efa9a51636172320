import type { AgentCommand } from '../model/command.ts';
import type { EndpointName } from './endpoints.ts';

/** The endpoints that accept a web UI session, each with the command whose role it needs. */
export const sessionCommands: ReadonlyMap<EndpointName, AgentCommand['type']> = new Map([
  ['answer', 'answer'],
  ['own', 'own'],
  ['keep', 'keep'],
  ['override', 'override'],
  ['silence', 'silence'],
  ['mute', 'mute'],
  ['resumeIncident', 'resume-incident'],
  ['checkProposal', 'list-moves'],
  ['propose', 'propose'],
  ['proposeChange', 'propose'],
  ['offerAgain', 'offer-again'],
  ['draft', 'draft-plan'],
  ['giveFeedback', 'feedback'],
  ['stopAfterStep', 'stop-after-step'],
  ['pause', 'pause'],
  ['resume', 'resume'],
  ['accept', 'accept'],
  ['hold', 'hold'],
  ['release', 'release'],
  ['adoptChange', 'adopt-change'],
  ['giveBack', 'give-back'],
]);
