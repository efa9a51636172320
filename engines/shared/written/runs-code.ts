import { posix } from 'node:path';

/** Variables that choose the programs, libraries or options that a process loads. */
const loadsCode =
  /^(LD|DYLD|GIT|BASH|PERL5?|RUBY|LUA|GCONV|ERL|COR(ECLR)?)_|^(ENV|HOME|IFS|SHELL|PS4|EDITOR|PAGER|PHPRC|PERL5\w+|RUBY(OPT|LIB)|PYTHON(HOME|STARTUP|WARNINGS)|PHP_INI_SCAN_DIR|OPENSSL_CONF|FLASK_APP)$|^(|PYTHON|CLASS|NODE_|GEM_|\w*LIBRARY_)PATH$|(^|_)(OPTS|OPTIONS|FLAGS|ARGS|CMD|COMMAND|SCRIPT|EXEC|EVAL|ENTRYPOINT|HOOKS?|PLUGINS?|MODULES?|PRELOAD)$/i;

const scriptName = /\.(\w*sh|py|[cm]?[jt]s|rb|pl|php|lua|groovy|tcl|awk|sql|ps1|exs?|service)$|rc$|^\.?profile$/;
const scriptFolder = /\/(s?bin|hooks|cron[\w.]*|(init|profile|entrypoint|initdb)\.d)(\/|$)|-(entrypoint|initdb)\.d\//;
/** A directive or a substitution by which a configuration file runs a program. */
const runsProgram =
  /\$\(|`|(?<![a-z])(command|cmd|exec\w*|script|shell|program|prolog|epilog|entrypoint|hooks?|plugins?|load_?module|preload|lua|perl)(?![a-z])/i;

/** @param commandLines what the container runs, which may expand the variable */
export const variableRunsCode = (name: string, value: string | null, commandLines: readonly string[]): boolean =>
  loadsCode.test(name) ||
  /\$\(|`/.test(value ?? '') ||
  commandLines.some((line) => line.matchAll(/\$[({]?(\w+)/g).some(([, expanded]) => expanded === name));

export const fileEditRunsCode = (path: string, text: string, diff: readonly string[]): boolean =>
  text.startsWith('#!') ||
  scriptName.test(posix.basename(path)) ||
  scriptFolder.test(path) ||
  diff.some((line) => line.startsWith('+') && runsProgram.test(line.replace(/([a-z])(?=[A-Z])/g, '$1_')));
