import { type CustomActionDeclaration, customActionSchema } from '../../../config/custom-actions.ts';
import type { CommandCall, DeclarableCommand } from '../../../model/actions/runbook-command.ts';
import { isSameData } from '../../../model/collections/same-data.ts';
import { t } from '../../../model/messages/language.ts';
import {
  type ClusterNames,
  type NamedTarget,
  programsOf,
  resolveRunbookName,
  workloadsMentionedIn,
} from './cluster-names.ts';
import { textsOfCall } from './declarable.ts';
import { bareCommand, commandsRunBy, isReadOnlyCommand } from './read-only.ts';
import { redactRunbookText } from './redact.ts';

export interface DeclarationScope {
  readonly cluster: ClusterNames | null;
  /** For commands that name none. */
  readonly workload: string | null;
  readonly title: string;
  /** Those of the configuration, and those drafted so far. */
  readonly declarations: readonly CustomActionDeclaration[];
}

const unknownWorkload = 'CHANGE-ME';

/** Commands under which a server keeps serving and loses no stored data. Of any other, the owner must say so. */
const keepsServing = [
  /^(nginx( -[cp] \S+)* -s (reload|reopen)|(apache2?ctl|httpd)( -k)? graceful|(caddy|pg_ctl|postfix|rndc|mysqladmin) reload\b.*)$/,
  /^psql [^;]*\bselect\s+pg_((terminate|cancel)_backend|reload_conf)\([^;]*;?\s*$/i,
  /^(mysql|mariadb)(admin)? [^;]*\b(kill (query )?\d+|flush[ -](hosts|logs));?$/i,
  /^redis-cli( -\w \S+)* (client (kill|unpause)|memory purge)\b/i,
  /^celery .*\bcontrol (add_consumer|pool_grow)\b/,
];

/**
 * Drafts the declaration of a command, or finds an equal one. Returns the reason if there can be none.
 * @param wording the runbook's words for this step
 */
export function declarationOf(
  command: DeclarableCommand,
  wording: string,
  scope: DeclarationScope,
): { declaration: CustomActionDeclaration; target: NamedTarget } | string {
  const { call } = command;
  const target = targetOf(command, wording, scope);
  const reloads = /reload|re-?read|reopen|graceful$|리로드/i.test(`${wording} ${textsOfCall(call).join(' ')}`);
  const written = {
    name: freeName(nameOf(call, wording, target.workload), scope.declarations),
    workload: target.workload,
    ...call,
    // `exec` reaches one replica, which is right for shared state. Each replica has its own configuration to reload.
    ...('exec' in call && !reloads && { instances: 'one' }),
    ...(interruptsNothing(call, reloads) && { effects: [] }),
  };
  const given = Object.fromEntries(Object.entries(written).filter(([, value]) => value !== undefined));
  const parsed = customActionSchema.safeParse(given);
  if (!parsed.success)
    return t`it cannot be declared: ${parsed.error.issues.map(({ path, message }) => [...path, message].join(' ')).join('; ')}`;
  const essence = (declaration: CustomActionDeclaration) => [
    resolveRunbookName(declaration.workload, scope.cluster).workload,
    Object.entries(declaration).filter(([key]) => key in call),
  ];
  const equal = scope.declarations.find((other) => isSameData(essence(other), essence(parsed.data)));
  return { declaration: equal ?? { ...given, ...parsed.data }, target };
}

function interruptsNothing(call: CommandCall, reloads: boolean): boolean {
  // A signal ends a program that does not handle it, so the runbook must say what it is for.
  if ('signal' in call) return reloads && /HUP|USR/.test(call.signal);
  if ('http' in call) return /\/(reload|refresh)\/?$/.test(call.http.url);
  return commandsRunBy(call.exec).every((words) => {
    const line = words.join(' ');
    const isSignal = reloads && /^kill -(s )?(SIG)?(HUP|USR[12]) 1$/.test(line);
    const hasOneStatement = words.filter((word) => /^(-[cef]|--(command|execute|file).*)$/.test(word)).length < 2;
    return (
      isSignal || isReadOnlyCommand(words) || (hasOneStatement && keepsServing.some((pattern) => pattern.test(line)))
    );
  });
}

function targetOf(
  { target, call, idPrefix = '' }: DeclarableCommand,
  wording: string,
  { cluster, workload, title }: DeclarationScope,
): NamedTarget {
  if (target !== null && !('http' in call)) return resolveRunbookName(idPrefix + target, cluster);
  if (workload !== null) return resolveRunbookName(workload, cluster);
  const host = [target ?? [], target?.split('.')[0] ?? []].flat().map((name) => resolveRunbookName(name, cluster));
  const named = host.find(
    (found) => found.warning === undefined && (cluster !== null || !found.workload.includes('.')),
  );
  if (named !== undefined) return { workload: named.workload };
  const [program = ''] = 'exec' in call ? bareCommand(call.exec) : [];
  const [guess] =
    [
      (cluster?.workloads ?? []).map(({ id }) => id).filter((id) => programsOf(id, cluster).includes(program)),
      workloadsMentionedIn(wording, cluster),
      workloadsMentionedIn(title, cluster),
    ].find((ids) => ids.length === 1) ?? [];
  return guess === undefined
    ? {
        workload: unknownWorkload,
        warning: t`the command names no workload; replace ${unknownWorkload}, or give --workload`,
      }
    : { workload: guess, warning: t`the command names no workload; ${guess} is a guess` };
}

const fillers =
  /^(the|an?|its?|all|any|run|execute|following|this|command|then|now|please|and|with|by|to|of|in|on|for|so|that)$/;
const wordsOf = (text: string) =>
  (
    redactRunbookText(text, 300)
      .toLowerCase()
      .match(/\b[a-z][a-z0-9]{1,14}\b/g) ?? []
  ).filter((word) => !fillers.test(word));

/** "End the blocking session" gives `end-blocking-session`. A step without such words is named after its command. */
function nameOf(call: CommandCall, wording: string, workload: string): string {
  const [said, own] = [wordsOf(wording.split(/[:.,(]/)[0] ?? '').slice(0, 3), wordsOf(workload).slice(-1)];
  if ('exec' in call && isReadOnlyCommand(call.exec)) return ['check', ...own].join('-');
  if (said.length > 0) return [...said, ...(said.length === 1 ? own : [])].join('-');
  const does =
    'exec' in call ? bareCommand(call.exec).join(' ') : 'http' in call ? new URL(call.http.url).pathname : call.signal;
  return [...new Set([...own, ...wordsOf(does.replaceAll('_', ' '))])].slice(0, 3).join('-') || 'step';
}

function freeName(stem: string, taken: readonly CustomActionDeclaration[]): string {
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? stem : `${stem}-${number}`;
    if (!taken.some((other) => other.name === name)) return name;
  }
}
