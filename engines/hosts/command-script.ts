import { createHash } from 'node:crypto';
import {
  type HostCommand,
  type HostFeatureScript,
  type HostPollSectionScript,
  hostRefusedExitCode,
  type ScriptArgumentRule,
} from './feature.ts';
import { journalctlSectionScript } from './journal.ts';
import { type VerbRow, verbComment, verbRows } from './verb-table.ts';

/*
 * The SSH command that opens a session with the agent's script on a host. That script is an SSH forced command, and
 * accepts only the configured requests (docs/adr/0061).
 * - Each line of stdin is a request: `COMMAND ARGUMENT...` or `poll SECTION[=ARGUMENT]...`.
 * - Each line of output starts with `|`, and `done NAME CODE` follows the output.
 * - The whole reply ends with `end CODE`.
 */

export const openHostSessionCommand = 'homeostat-session';
/** Valid request arguments; the script on the host enforces the same rule. */
export const hostArgumentPattern = /^(?!-)[A-Za-z0-9@:._=;,+~^%/\\-]+$/;

export interface ForcedCommandScript {
  readonly text: string;
  /** Hash of the script. Every poll returns the hash of the installed script. */
  readonly version: string;
  readonly sections: ReadonlySet<string>;
  readonly verbs: readonly VerbRow[];
}

/** Quotes text as a single shell argument. */
export const shellSingleQuote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Converts a glob to a pattern for a shell `case` statement. Everything except `*` is quoted. */
export const shellCasePattern = (glob: string): string => glob.split('*').map(shellSingleQuote).join('*');

const functionOf = (kind: string, name: string) => `${kind}_${name.replaceAll('-', '_')}`;

function check(argument: ScriptArgumentRule, arg: string): string {
  if ('pattern' in argument) return `matches ${shellSingleQuote(argument.pattern)} "${arg}"`;
  const allowed = argument.oneOf.length === 0 ? '' : `${argument.oneOf.map(shellCasePattern).join('|')}) ;; `;
  return `case ${arg} in ${allowed}*) refuse "${arg} is not allowed" ;; esac`;
}

function commandFunction({ name, args, rest, script }: HostCommand): string {
  const checks = [
    `[ $# -${rest ? 'ge' : 'eq'} ${args.length} ] || refuse 'wrong number of arguments'`,
    'for word; do plain "$word"; done',
    ...args.map((one, i) => check(one, `\${${i + 1}}`)),
    ...(rest ? [`(shift ${args.length}; for word; do ${check(rest, '$word')}; done) || exit`] : []),
  ];
  return `${functionOf('verb', name)}() {\n${checks.join('\n')}\n${script.trim()}\n}`;
}

function sectionFunction({ name, argument, script }: HostPollSectionScript): string {
  const checked = argument ? `plain "$1"; ${check(argument, '$1')}` : "refuse 'it takes no argument'";
  return `${functionOf('section', name)}() {\nif [ -n "$1" ]; then ${checked}; fi\n${script.trim()}\n}`;
}

const prelude = String.raw`set -fu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C TZ=UTC SYSTEMD_PAGER= SYSTEMD_COLORS=0
refuse() { printf 'refused: %s\n' "$*" >&2; exit ${hostRefusedExitCode}; }
plain() { case $1 in -*) refuse 'an argument starts with -' ;; esac; }
matches() { printf '%s\n' "$2" | grep -Eqx -e "$1" || refuse "$2 is not allowed"; }
framed() {
  framed_name=$1; shift
  framed_output=$("$@" 2>&1 </dev/null); framed_code=$?
  [ -z "$framed_output" ] || printf '%s\n' "$framed_output" | sed 's/^/|/'
  echo "done $framed_name $framed_code"
  return $framed_code
}
[ $# -eq 1 ] || refuse 'one request is expected'
case $1 in '' | *[!A-Za-z0-9@:._=\;,+~^%/\\\ -]*) refuse 'not a request' ;; esac
if [ "$1" = ${openHostSessionCommand} ]; then
  # Each request starts this file again, so that a new version applies to open sessions.
  while IFS= read -r request; do "$0" "$request" 2>&1 </dev/null; echo "end $?"; done
  exit 0
fi`;

function dispatch(commands: readonly HostCommand[], sections: readonly HostPollSectionScript[]): string {
  const commandCases = commands.map(({ name }) => `  ${name}) framed ${name} ${functionOf('verb', name)} "$@" ;;`);
  const sectionCases = sections.map(
    ({ name }) => `      ${name}) framed ${name} ${functionOf('section', name)} "$argument" ;;`,
  );
  return `set -- $1
[ $# -gt 0 ] || refuse 'not a request'
verb=$1; shift
case $verb in
${commandCases.join('\n')}
  poll)
    echo "version $version"
    for section; do
      case $section in *=*) argument=\${section#*=} ;; *) argument= ;; esac
      case \${section%%=*} in
${sectionCases.join('\n')}
      esac
    done
    exit 0 ;;
  *) refuse "$verb is not allowed" ;;
esac`;
}

/** @param parts the script of each feature, with the feature's name */
export function buildForcedCommand(parts: readonly (readonly [string, HostFeatureScript])[]): ForcedCommandScript {
  const commands = parts.flatMap(([, { commands = [] }]) => commands);
  const sections = parts.flatMap(([name, { sections = [], journalMatches }]) =>
    journalMatches === undefined ? sections : [...sections, journalctlSectionScript(name, journalMatches)],
  );
  const body = [
    prelude,
    ...parts.flatMap(([, { shared }]) => shared?.trim() ?? []),
    ...commands.map(commandFunction),
    ...sections.map(sectionFunction),
    dispatch(commands, sections),
  ].join('\n\n');
  const version = createHash('sha256').update(body).digest('hex').slice(0, 16);
  const verbs = verbRows(commands, sections);
  const text = `#!/bin/sh\n# Generated by \`homeostat hosts setup\`: all that the agent may do on this host, as root.\n# homeostat-session reads these same requests from its input, one on each line.\n${verbComment(verbs)}\nversion=${version}\n${body}\n`;
  return { text, version, verbs, sections: new Set(sections.map(({ name }) => name)) };
}
