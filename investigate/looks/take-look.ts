import { redactText } from '../../agent/knowledge/redact.ts';
import { isLookName, type LookName, type LookResult } from '../../model/investigation/look.ts';
import { t } from '../../model/messages/language.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { lookAtConnections } from './connections.ts';
import { lookAtGrowth } from './growth.ts';
import type { Look, LookTarget } from './look-target.ts';
import { lookAtProcesses } from './processes.ts';
import { lookAtReach } from './reach.ts';
import { lookAtSessions, sessionProgramOf } from './sessions.ts';
import { lookAtSpace } from './space.ts';

const looks: Readonly<Record<LookName, Look>> = {
  sessions: lookAtSessions,
  connections: lookAtConnections,
  processes: lookAtProcesses,
  space: lookAtSpace,
  growth: lookAtGrowth,
  reach: lookAtReach,
};
const linesMax = 40;

/** The inspections that the owner allows and that suit the instance's program. */
export const looksFor = (target: LookTarget): LookName[] =>
  target.allowed.filter(isLookName).filter((name) => name !== 'sessions' || sessionProgramOf(target) !== undefined);

/** What runc and crun report for a missing program, with the text that the engine wraps around it. */
const missingProgram =
  /(?:Internal error occurred|error executing command|rpc error|OCI runtime|crun:)[^;]*?(?:exec: \\?"([^"\\]+)\\?": executable file|executable file `([^`]+)`) not found[^;]*/g;
const inPlainWords = (why: string): string =>
  why.replace(missingProgram, (_, runc, crun) => t`${runc ?? crun} is not installed in the container`);

export const cannotLook = (why: string): LookResult => ({
  lines: [],
  findings: [],
  problem: sanitizeText(t`cannot look: ${inPlainWords(redactText(why).replace(/\s+/g, ' '))}`),
});

/** Runs one inspection, and returns its result redacted and bounded. It never throws. */
export const takeLook = (name: LookName, target: LookTarget): Promise<LookResult> =>
  looks[name](target).then(
    ({ lines, findings, ownFiles, writtenFiles, problem }) => ({
      ...(problem !== undefined && cannotLook(problem)),
      lines: lines.slice(0, linesMax).map(sanitizeText),
      findings,
      ...(ownFiles?.length && { ownFiles: ownFiles.map(sanitizeText) }),
      ...(writtenFiles?.length && { writtenFiles: writtenFiles.map(sanitizeText) }),
    }),
    ({ message }: Error) => cannotLook(message),
  );
