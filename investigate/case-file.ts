import { gzipSync } from 'node:zlib';
import { z } from 'zod';
import { readTextFile } from '../config/files/text-file.ts';
import { writePrivateFile } from '../config/private-file.ts';
import { entityKey } from '../model/entity.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { type RecordedQueryContext, restoreQueryContext } from '../views/query/recording.ts';

const caseSchema = z.object({
  version: z.literal(1),
  question: z.string(),
  /** The ground-truth fault, recorded by the person who injected it. Hidden from the investigator. */
  truth: z.object({ kind: z.string(), entity: z.string() }),
  recording: z.custom<RecordedQueryContext>(
    (value) => typeof (value as RecordedQueryContext | null)?.knowledge === 'string',
  ),
});

/** A test case for the investigator: a recorded cluster state, a question about it, and the true cause. */
export type InvestigationCase = z.output<typeof caseSchema>;

export function writeInvestigationCase(path: string, content: Omit<InvestigationCase, 'version'>): void {
  writePrivateFile(path, gzipSync(JSON.stringify({ version: 1, ...content }), { level: 9 }));
}

/** @throws Error if the file is not a valid case */
export function readInvestigationCase(path: string): InvestigationCase {
  return caseSchema.parse(JSON.parse(readTextFile(path)));
}

/** Serves a recording through the agent API, as a stand-in for a running agent. */
export function agentApiFromRecording(recording: RecordedQueryContext): Pick<AgentApi, 'queryContext' | 'describe'> {
  const context = restoreQueryContext(recording);
  return {
    queryContext: () => context,
    describe: async (entity) => recording.entities[entityKey(entity)]?.answers ?? [],
  };
}
