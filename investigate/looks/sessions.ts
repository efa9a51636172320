import type { LookFinding, LookResult } from '../../model/investigation/look.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { counted, type Look, type LookTarget, linesOf, optionalStep, peerName, rowsOf, shell } from './look-target.ts';
import { mysqlScripts, postgresqlScripts, redisScript } from './session-scripts.ts';
import { type SqlDialect, withoutLiterals } from './sql-literals.ts';

const sqlScripts = { postgresql: postgresqlScripts, mysql: mysqlScripts };
const sqlRow = /^(\d{1,20})\|([^|]*)\|([^|]*)\|(-?\d+)\|(\d+)$/;
const holderRow = /^([a-z]+)=([\da-f]+)$/i;
const redisRow = /^ *(\d+) client \[?(\S+?)]? (\S+) (\S+)$/;
/** A busy database always has short waits. */
const heldSecondsMin = 10;

export const sessionProgramOf = ({ programs }: Pick<LookTarget, 'programs'>) =>
  (['postgresql', 'mysql', 'redis'] as const).find((program) => programs.includes(program));

export const lookAtSessions: Look = async (target) => {
  const program = sessionProgramOf(target);
  if (program === undefined) throw new Error(t`it is not PostgreSQL, MySQL or Redis`);
  return program === 'redis' ? redisClients(target) : sqlSessions(target, program);
};

async function redisClients(target: LookTarget): Promise<LookResult> {
  const rows = rowsOf(await linesOf(target, shell(redisScript), redisRow, { passesArguments: true }), redisRow);
  const groups = Map.groupBy(rows, ([, address = '', flags = '', command]) => {
    return `from ${peerName(target, address)}, ${flags.includes('b') ? 'waiting in ' : ''}${command}`;
  });
  const total = (some: readonly string[][]) => some.reduce((sum, [count]) => sum + Number(count), 0);
  const sorted = [...groups].sort(([, a], [, b]) => total(b) - total(a));
  return {
    lines: [`clients: ${total(rows)}`, ...sorted.map(([text, group]) => `${total(group)} × ${text}`)],
    findings: [],
  };
}

async function sqlSessions(target: LookTarget, dialect: SqlDialect): Promise<LookResult> {
  // The inspection's own session is always listed, so there is at least one row.
  const sessions = rowsOf(await linesOf(target, shell(sqlScripts[dialect].sessions), sqlRow), sqlRow).map(
    ([id = '', from = '', state = '', seconds, blocked = 0]) => {
      const address = dialect === 'mysql' ? from.replace(/:\d+$/, '') : from;
      return { id, address, state, seconds: Number(seconds), blocked: Number(blocked) };
    },
  );
  const isLasting = ({ seconds }: { readonly seconds: number }) => seconds >= heldSecondsMin;
  const holders = sessions
    .filter(({ blocked }) => blocked > 0)
    .sort((a, b) => Number(isLasting(b)) - Number(isLasting(a)) || b.blocked - a.blocked);
  const [first, ...others] = holders.map(({ id, address, state, seconds, blocked }) => {
    const workloadId = target.instanceAt(address)?.workloadId;
    const client = `${peerName(target, address)}${workloadId ? ` (workload ${workloadId})` : ''}`;
    return `session ${id} from ${client} holds a lock and blocks ${blocked}; ${state}, transaction open for ${seconds} s`;
  });
  const [holder] = holders;
  // A prepared transaction has no session to describe.
  const isDescribed = holder !== undefined && holder.id !== '0' && !target.hidesLockDetails;
  const details = isDescribed ? await optionalStep(describeHolder(target, dialect, holder.id)) : {};
  const waiting = sessions.filter(({ state }) => /waiting for .*lock/i.test(state));
  const hasUntracedWait = dialect === 'mysql' && waiting.some(isLasting);
  return {
    lines: [
      first ??
        (waiting.length > 0 ? 'sessions wait for a lock whose holder is not shown' : 'no session waits for a lock'),
      ...(details.value ?? []),
      ...others,
      ...counted(sessions.map(({ address, state }) => `from ${peerName(target, address)}, ${state}`)),
    ],
    findings:
      holder && isLasting(holder)
        ? [lockFinding(target, holder.address, holder.blocked)]
        : hasUntracedWait
          ? [untracedLock(target)]
          : [],
    ...(details.problem && { problem: details.problem }),
  };
}

/** What a session has locked, its settings, and with the permission `statements` what it and its first victim run. */
async function describeHolder(target: LookTarget, dialect: SqlDialect, id: string): Promise<string[]> {
  const command = shell(sqlScripts[dialect].holder, id, `${target.allowed.includes('statements')}`);
  const rows = rowsOf(await linesOf(target, command, /^[a-z]+=|^NULL$/), holderRow);
  const facts = new Map(rows.map(([key, hex = '']) => [key, Buffer.from(hex, 'hex').toString()]));
  const shown = (key: string, text: (value: string) => string) => (facts.has(key) ? [text(facts.get(key)!)] : []);
  const wait = shown('waited', (seconds) => `, for up to ${seconds} s so far`);
  const settings = shown('settings', (list) => `; configured for it: ${list}`);
  return [
    ...shown('locked', (what) => `the blocked sessions wait for ${what}${wait}`),
    ...shown('statement', (text) => `the holder's last statement: ${withoutLiterals(text, dialect)}`),
    ...shown('waiting', (text) => `a blocked statement: ${withoutLiterals(text, dialect)}`),
    ...shown('session', (text) => `the holder's session: ${text}${settings}`),
  ];
}

export function lockFinding(target: LookTarget, address: string, waiting: number): LookFinding {
  const text = phrase('a session from {0} holds a lock in {1}; sessions that wait: {2}');
  const holderId = target.instanceAt(address)?.id;
  return {
    cause: 'lock-held',
    ...(holderId !== target.id && { holderId }),
    summary: templated(text, peerName(target, address), target.id, waiting),
  };
}

export const untracedLock = ({ id }: LookTarget): LookFinding => ({
  cause: 'lock-held',
  summary: templated(phrase('sessions of {0} wait for a lock whose holder it does not show'), id),
});
