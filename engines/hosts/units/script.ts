import { shellCasePattern, shellSingleQuote } from '../command-script.ts';
import type { HostCommand, HostFeatureScript } from '../feature.ts';
import { type UnitOperation, unitOperations, type WatchedUnitSettings } from './settings.ts';

const properties = [
  'Id,Names,Type,LoadState,ActiveState,SubState,UnitFileState,Result,Job,NRestarts,InvocationID,MainPID,ControlGroup',
  'ExecMainCode,ExecMainStatus,ExecMainStartTimestamp,ExecMainExitTimestamp,InactiveExitTimestamp,StateChangeTimestamp',
  'MemoryCurrent,MemoryMax,MemoryLimit,CPUUsageNSec,CPUQuotaPerSecUSec,TimeoutStopUSec',
].join(',');

const shared = `
# Calls $1 for each unit, with its id, names, state, main pid and cgroup in variables.
units_each() {
  units_shown=$(units_show) || { echo "$units_shown"; return 1; }
  id= names= state= pid= cgroup=
  printf '%s\\n\\n' "$units_shown" | {
    while IFS= read -r line; do
      case $line in
        Id=*) id=\${line#*=} ;; Names=*) names=\${line#*=} ;; ActiveState=*) state=\${line#*=} ;;
        MainPID=*) pid=\${line#*=} ;; ControlGroup=*) cgroup=\${line#*=} ;;
        '') [ -z "$id" ] || "$1" </dev/null; id= ;;
      esac
    done
    wait
  }
}
units_http() {
  if command -v curl; then curl -gfks --noproxy '*' -m 2 -o /dev/null "$1"
  elif command -v wget; then no_proxy='*' timeout 2 wget -q -t 1 --no-check-certificate -O /dev/null "$1"
  elif command -v busybox; then timeout 2 busybox wget -q -Y off -O /dev/null "$1"
  else return 127; fi
}
units_tcp() { timeout 2 bash -c ': </dev/tcp/127.0.0.1/$0' "$1"; }
units_details() {
  case $state in
    active | reloading)
      # A process that was sent SIGSTOP is active to systemd.
      if { read -r stat <"/proc/$pid/stat"; } 2>/dev/null; then case \${stat##*) } in T*) printf '@ %s frozen yes\\n' "$id" ;; esac; fi
      awk 'BEGIN { for (i = 2; i < ARGC; i++) while ((getline < ARGV[i]) > 0)
        if ($1 ~ /^(usage_usec|inactive_file|total_inactive_file)$/) print "@", ARGV[1], $1, $2 }' "$id" \\
        "/sys/fs/cgroup$cgroup/cpu.stat" "/sys/fs/cgroup/unified$cgroup/cpu.stat" \\
        "/sys/fs/cgroup$cgroup/memory.stat" "/sys/fs/cgroup/memory$cgroup/memory.stat"
      units_probe ;;
    inactive | failed)
      # Only the last job tells a stop by an administrator from an exit.
      journalctl -q -b -n 1 -o export --output-fields=JOB_TYPE _PID=1 "UNIT=$id" JOB_TYPE=start JOB_TYPE=stop JOB_TYPE=restart |
        while IFS== read -r key value; do [ "$key" != JOB_TYPE ] || printf '@ %s lastJob %s\\n' "$id" "$value"; done ;;
  esac
}
# Programs and Java main classes, and no other arguments: those may be secrets.
units_processes() {
  [ -n "$cgroup" ] || return 0
  for one in $(cat "/sys/fs/cgroup$cgroup/cgroup.procs" "/sys/fs/cgroup/systemd$cgroup/cgroup.procs" 2>/dev/null | head -n 32); do
    { tr '\\0\\n' '\\n ' <"/proc/$one/cmdline"; } 2>/dev/null |
      awk 'NR == 1 { sub(" .*", ""); sub(".*/", ""); print; java = $0 == "java" } java && /^([a-z][a-z0-9_]*\\.)+[A-Z][A-Za-z0-9_]*$/ { print; exit }' |
      while IFS= read -r word; do printf '@ %s program %s\\n' "$id" "$word"; done
    for port in $(printf '%s\\n' "$listening" | awk -v pid="pid=$one," 'index($0, pid) { sub(".*:", "", $4); print $4 }'); do
      printf '@ %s port %s\\n' "$id" "$port"
    done
  done
}
# A request names the run that it ends, so a repeated or delayed one cannot end the next.
units_unchanged() {
  [ "$(systemctl show -p InvocationID -- "$1")" = "InvocationID=\${2#none}" ] || refuse "$1 has been started since"
  case $(systemctl show -p Job -- "$1") in Job= | Job=0*) ;; *) [ "$(systemctl show -p SubState -- "$1")" = SubState=auto-restart ] || refuse "systemd is already starting or stopping $1" ;; esac
}`;

function probeCommand({ probe }: WatchedUnitSettings): string | null {
  if (probe === undefined) return null;
  if ('http' in probe) return `units_http ${shellSingleQuote(probe.http)}`;
  return 'tcp' in probe ? `units_tcp ${probe.tcp}` : `timeout -k 1 2 ${probe.command.map(shellSingleQuote).join(' ')}`;
}

/**
 * Builds the shell function that runs a unit's health probe. Each probe runs in the background, so that all probes on a
 * host run concurrently.
 */
function probeFunction(units: readonly WatchedUnitSettings[]): string {
  const branches = units.map((one) => {
    const command = probeCommand(one);
    const run = command === null ? '' : `{ ${command} >/dev/null 2>&1; printf '@ %s probe %s\\n' "$id" $?; } & `;
    return `    ${shellCasePattern(one.name)}) ${run}return ;;`;
  });
  return `units_probe() {\n  for name in $names; do case $name in\n${branches.join('\n')}\n  esac; done\n}`;
}

// The shell script for each operation. Start and restart run `reset-failed` first, because a unit that has hit its
// start limit refuses to start.
const commands: Readonly<Record<UnitOperation, string>> = {
  restart:
    'units_unchanged "$1" "$2"\nsystemctl reset-failed -- "$1" 2>/dev/null\nsystemctl --no-block restart -- "$1"',
  start: 'systemctl reset-failed -- "$1" 2>/dev/null\nsystemctl --no-block start -- "$1"',
  stop: 'systemctl --no-block stop -- "$1"',
};

function hostCommandOf(name: UnitOperation, units: readonly WatchedUnitSettings[]): HostCommand[] {
  const allows = ({ actions }: WatchedUnitSettings) => actions?.includes(name) ?? true;
  const oneOf = units.filter(allows).map((one) => one.name);
  if (oneOf.length === 0) return [];
  // Match the configured units in order. An entry that forbids the operation then wins over a later wildcard that
  // allows it.
  const branches = units.map(
    (one) => `${shellCasePattern(one.name)}) ${allows(one) ? '' : 'refuse "$1 is not allowed" '};;`,
  );
  const exceptions = units.every(allows) ? '' : `case $1 in ${branches.join(' ')} esac\n`;
  const args = name === 'restart' ? [{ oneOf }, { pattern: '[0-9a-f]{32}|none' }] : [{ oneOf }];
  return [
    {
      name,
      access: { changes: `${name}s a configured unit` },
      args,
      script: `${exceptions}case $1 in */*) refuse 'not a unit' ;; esac\n${commands[name]}`,
    },
  ];
}

export function systemdUnitsScript(units: readonly WatchedUnitSettings[]): HostFeatureScript {
  if (units.length === 0) return {};
  const names = units.map(({ name }) => shellSingleQuote(name)).join(' ');
  return {
    shared: `units_show() { systemctl show --all -p ${properties} -- ${names}; }\n${probeFunction(units)}${shared}`,
    commands: [
      ...unitOperations.flatMap((name) => hostCommandOf(name, units)),
      {
        name: 'logs',
        access: { reads: 'the last 50 journal entries of a configured unit' },
        args: [{ oneOf: units.map(({ name }) => name) }],
        script: 'journalctl -q -n 50 -o short-iso --unit="$1"',
      },
    ],
    sections: [
      {
        name: 'units',
        reads: 'state, CPU and memory of the configured units; runs their probes as root',
        script: `units_each units_details && printf '%s\\n' "$units_shown"`,
      },
      {
        name: 'processes',
        reads: 'programs, Java main classes and listening ports of the configured units; no other arguments',
        script: 'listening=$(ss -Hltnp 2>/dev/null)\nunits_each units_processes',
      },
    ],
    journalMatches: units.map(({ name }) => `--unit=${shellSingleQuote(name)}`).join(' '),
  };
}
