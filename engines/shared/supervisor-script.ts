import { supervisorName } from '../../model/investigation/container-command.ts';

/*
 * No engine can end a command that it has started, so a shell in the container does. It needs only `sh`, `sleep` and /proc.
 * Its variables begin with `h_`, so that they replace none of the container's.
 */

export const supervisorCodes = { missing: 198, timedOut: 199 } as const;

/**
 * Ends all that supervisor `$h_root` has started, which is its descendants and the rest of its session.
 *
 * Processes without children go first, so that each is reaped by its own parent. An orphan would pass to process 1, which
 * may never reap it, or, like PostgreSQL, take its death by a signal for a crash. Only a parent that keeps starting new
 * children is killed before them, and those then get a second to end by themselves.
 */
const endCommand = `h_scan() {
  h_all= h_parents=' ' h_new=1
  while [ "$h_new" ]; do h_new=
    for h_file in /proc/[0-9]*/stat; do
      read -r h_row <"$h_file" || continue
      set -- \${h_row%% *} \${h_row##*) }
      case " $h_root $h_self $h_all " in *" $1 "*) continue;; esac
      case " $h_root $h_all " in *" $3 "*) ;; *) [ "$5" = "$h_root" ] && [ "$2" != Z ] || continue;; esac
      h_all="$h_all $1" h_parents="$h_parents$3 " h_new=1
    done
  done
}
h_end() {
  read -r h_self h_row </proc/self/stat
  for h_round in 1 2 3 4 5 6 parents all all; do
    h_scan; [ "$h_all" ] || return 0
    for h_pid in $h_all; do
      case $h_parents in *" $h_pid "*) h_is=parents;; *) h_is=leaf;; esac
      case $h_round:$h_is in all:*|parents:parents|?:leaf) kill -9 $h_pid;; *) kill -s CONT $h_pid;; esac
    done
    if [ $h_round = parents ]; then sleep 1; else sleep 0.05; fi
  done
}`;

/**
 * Takes the seconds that the command may run, `stdin` or `-` for where its variables are, and the command. Its first line
 * of output is its name and process id. Its last lines are its name again, and what `times` prints.
 */
export const supervisorScript = `exec 2>/dev/null
printf ${supervisorName} >/proc/self/comm
echo "${supervisorName} $$"
h_root=$$ h_limit=$1 h_nl='
'
if [ "$2" = stdin ]; then read -r h_row || exit; eval "$h_row"; fi
shift 2
h_found=
case $1 in */*) [ -e "$1" ] && h_found=1;; *) IFS=:; for h_dir in $PATH; do [ -x "$h_dir/$1" ] && h_found=1; done; unset IFS;; esac
[ "$h_found" ] || exit ${supervisorCodes.missing}
${endCommand}
(trap 'kill -9 $!; wait; exit 0' TERM; sleep $h_limit & wait $! || exit 0; trap '' TERM; h_end; exit ${supervisorCodes.timedOut}) >/dev/null &
h_watch=$!
(exec "$@" 2>&1 </dev/null)
h_code=$?
kill $h_watch; kill -s CONT $h_watch; wait $h_watch
[ $? = ${supervisorCodes.timedOut} ] && h_code=${supervisorCodes.timedOut}
echo; echo ${supervisorName}; times
exit $h_code`;

/** Takes the process id of a supervisor that has not ended its command, because it was stopped too or has no `sleep`. */
export const cleanUpScript = `exec 2>/dev/null
h_root=$1
read -r h_row </proc/$1/comm; [ "$h_row" = ${supervisorName} ] || exit 0
${endCommand}
kill -s CONT $h_root; h_end; kill -9 $h_root`;

/** The line from which the supervisor reads variables. */
export const variablesLine = (env: Readonly<Record<string, string>>): string =>
  `export ${Object.entries(env)
    .map(([name, value]) => `${name}='${value.replaceAll("'", `'\\''`).replaceAll('\n', `'"$h_nl"'`)}'`)
    .join(' ')}\n`;
