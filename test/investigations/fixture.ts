import { join } from 'node:path';
import { agentApiFromRecording, readInvestigationCase } from '../../investigate/case-file.ts';
import type { InvestigatorAgentApi } from '../../investigate/investigations.ts';
import type { AskRequest } from '../../views/answers/investigator.ts';

export const adminReader = { id: 'admin', mayRead: () => true };

export function recordedCaseAgent(name: string): InvestigatorAgentApi {
  return agentApiFromRecording(readInvestigationCase(join(import.meta.dirname, 'known', `${name}.json.gz`)).recording);
}

export function adminQuestion(text: string, more: Partial<AskRequest> = {}): AskRequest {
  return { text, reader: adminReader, place: 'test', follows: true, ...more };
}
