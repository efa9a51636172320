import type { ContainerInspectInfo } from 'dockerode';
import type { Condition } from '../../model/conditions/condition.ts';
import { scanCondition } from '../../model/conditions/scan-condition.ts';
import type { Instance } from '../../model/inventory.ts';
import { errorLinesOf } from '../../model/logs/error-lines.ts';
import { phrase } from '../../model/messages/language.ts';
import type { LogLine } from '../../model/observation.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { loopRestarts } from './container.ts';

const errorWithinLines = 8;

const fixes = {
  'out-of-memory': phrase('Raise its memory limit, or find what uses the memory'),
  'crash-loop': phrase('Correct what its log reports; another restart will not help'),
  'container-stopped': phrase('Read its log, then start it, or remove it if it is no longer needed'),
  'container-paused': phrase('Unpause it, unless it was paused on purpose'),
  'network-detached': phrase('Connect it to its network again'),
  'health-check-failing': phrase('Correct what the health check or the log reports'),
};

/** What is wrong with a container, as far as one look at it can tell. */
export function containerFault(
  instance: Instance,
  { State }: ContainerInspectInfo,
  lines: readonly LogLine[],
  nowMs: number,
): Condition | null {
  const fault = faultOf(instance, State, nowMs);
  if (fault === null) return null;
  const [type, summary] = fault;
  const { id, name } = instance;
  const check = type === 'health-check-failing' ? State.Health?.Log.at(-1)?.Output.trim() : undefined;
  const isExternal = type === 'container-paused' || type === 'network-detached';
  const last = isExternal ? [] : lastWordsOf(lines);
  return scanCondition(
    type,
    { kind: 'instance', id },
    {
      object: { kind: 'Container', namespace: null, name },
      summary,
      evidence: [
        ...(check ? [templated(phrase('its health check says: {0}'), check)] : []),
        ...last.map((text) => templated(phrase('its log ends with: {0}'), text)),
      ],
      fix: { text: templated(fixes[type]), ...(!isExternal && { command: ['docker', 'logs', '--tail', '50', name] }) },
      severity: type === 'container-stopped' && State.ExitCode === 0 ? 3 : 2,
    },
  );
}

/** The end of a log. A runtime may print details and its version after the error, which is then quoted too. */
function lastWordsOf(lines: readonly LogLine[]): string[] {
  const rows = lines.slice(-errorWithinLines).flatMap(({ text }) => {
    // A stack trace has its message at one of its ends.
    const all = text.trim().split('\n');
    return all.filter((row, index) => (index === 0 || index === all.length - 1) && /[\p{L}\d]/u.test(row));
  });
  const errors = errorLinesOf(
    rows.map((text) => ({ text, atMs: 0 })),
    true,
  ).map(({ text }) => text);
  const end = rows.slice(-2);
  const hidesError = errors.length > 0 && !end.some((row) => errors.includes(row));
  return [...new Set(hidesError ? [...errors.slice(-1), ...end.slice(-1)] : end)];
}

function faultOf(
  { state, ready, restarts, exits, startedAtMs, networkAttached, memoryLimitBytes: limitBytes }: Instance,
  { ExitCode }: ContainerInspectInfo['State'],
  nowMs: number,
): [type: keyof typeof fixes, summary: Statement] | null {
  // Between two crashes, a container looks healthy.
  const isLooping = state === 'crash-looping' || (restarts >= loopRestarts && nowMs - (startedAtMs ?? 0) < minuteMs);
  if (exits.at(-1)?.reason === 'out-of-memory' && (isLooping || state === 'stopped'))
    return ['out-of-memory', statement('killed-at-memory-limit', { limitBytes })];
  if (isLooping) return ['crash-loop', templated(phrase('it keeps exiting, and was restarted {0} times'), restarts)];
  if (state === 'stopped')
    return ['container-stopped', templated(phrase('it is stopped, with exit code {0}'), ExitCode)];
  if (state === 'paused') return ['container-paused', statement('frozen')];
  if (state !== 'running') return null;
  if (!networkAttached) return ['network-detached', statement('network-detached')];
  return ready === false ? ['health-check-failing', statement('health-check-fails')] : null;
}
