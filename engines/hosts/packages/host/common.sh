# Packages of this host. A change is NAME=FROM=TO. `apt_*` and `dnf_*` hold what differs between the package managers.
export LC_ALL=C TZ=UTC PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 022
set -o pipefail +f
shopt -s nullglob
state=/var/lib/homeostat/packages

refuse() { echo "refused: $*" >&2; exit 77; }
pm() { "${manager}_$1" "${@:2}"; }
boot_id() { cat /proc/sys/kernel/random/boot_id; }
unit_time() { date -d "$(systemctl show "${@:2}" -p "$1" --value)" +%s; }
stored() { echo "$state/files/$1@$2.$suffix" | tr : ,; }
plan_of() { echo "$state/plans/$(printf '%s\n' "$@" | sort | sha256sum | cut -c-32)"; }
reverse() { sed -E 's/^(.*)=(.+)=(.*)$/\1=\3=\2/;t;d'; }
put() { cat >"$1.new" && sync "$1.new" && mv "$1.new" "$1"; }
is_locked() { lslocks -nu -o PATH 2>/dev/null | grep -E "$lock_files" >/dev/null; }
is_active() { case $(systemctl is-active "$1") in active | activating | deactivating) ;; *) return 1 ;; esac }

# Runs a function in a transient unit, where it outlives the connection. The unit gets its own copy of this code.
detach() {
  { declare -p state manager suffix lock_files lock_timeout PATH LC_ALL TZ; declare -f; echo 'set -o pipefail; shopt -s nullglob'
    printf '%q ' "${@:3}"; } >"$2"
  systemd-run --quiet --collect --unit "$1" -p RuntimeMaxSec=6h /bin/bash "$2"
}

# --- Reading ---

# An update of libc or systemd makes systemd re-execute, and it gives no answer meanwhile. That is not the job's end.
is_job_running() {
  [ -e "$state/jobs/$1/id" ] && [ ! -e "$state/jobs/$1/result" ] &&
    [[ ! $(systemctl is-active "homeostat-packages-$1" 2>/dev/null) =~ ^(inactive|failed|unknown)$ ]]
}

# ID, operation, state, failure, whether anything changed, detail.
job_line() {
  local job=$state/jobs/$1 result
  [ -e "$job/id" ] || return 0
  if is_job_running "$1"; then result=$'running\t-\t-\t'
  elif [ -e "$job/result" ]; then result=$(<"$job/result")
  elif [ -e "$job/changing" ]; then result=$'failed\tbroken\tyes\tinterrupted while it installed, by a reboot or a kill'
  else result=$'failed\tother\tno\tinterrupted by a reboot or a kill'
  fi
  printf 'job\t%s\t%s\n' "$(<"$job/id")" "$result"
}
last_job() { [ ! -e "$state/last" ] || job_line "$(<"$state/last")"; }

# Cheap enough for every poll. The stamp changes whenever `list` would.
status() {
  local job
  job=$(last_job)
  printf 'stamp\t%s\t%s\n' "$({ echo "$job"; boot_id
    [[ $job == *$'\trunning\t'* ]] || { pm stamp; stat -c %y /run/reboot-{required,needed}; }; } 2>/dev/null | cksum)" \
    "$( ((${#unit_patterns[@]} == 0)) || systemctl show -p InvocationID "${unit_patterns[@]}" | cksum)"
  printf 'refresh\t%(%s)T\t%s\t%s\t%s\n' -1 "$(mtime "$state/refresh.sh")" "$(mtime "$state/refreshed")" \
    "$([ ! -e "$state/refresh-error" ] || echo "$(<"$state/refresh-error")")"
  service_lines
  space_lines 2>/dev/null
}
mtime() { [ ! -e "$1" ] || stat -c %Y "$1"; }

# Files that a unit's processes run or hold open. The kernel marks a replaced one as `(deleted)`.
open_code() {
  local group pid
  group=$(systemctl show "$1" -p ControlGroup --value)
  [ -n "$group" ] || return 0
  for pid in $(cat /sys/fs/cgroup{,/systemd}"$group"/cgroup.procs | sort -un | head -n 50); do
    sed 's,^[^/]*,,' "/proc/$pid/maps"; readlink "/proc/$pid/exe" "/proc/$pid"/fd/*
    tr '\0' '\n' <"/proc/$pid/cmdline" | sed -n 1,3p
  done
}

unit_lines() {
  local files started file
  files=$({ open_code "$1"; systemctl show "$1" -p FragmentPath --value; } | grep -E '^/(usr|lib|lib64|bin|sbin|opt)/' | sort -u)
  [ -n "$files" ] || return 0
  # Packages name the same file with or without /usr.
  sed -E 's/ \(deleted\)$//; p; s,^/usr/,/,;t; s,^,/usr,' <<<"$files" | pm owners | sort -u | sed "s/^/uses\t${1//\\/\\\\}\t/"
  is_active "$1" || return 0
  started=$(unit_time ExecMainStartTimestamp "$1")
  # An interpreter does not keep its script open. Data and logs under /opt change too, and belong to no package.
  if grep -E '^/(usr|lib|lib64|bin|sbin)/.* \(deleted\)$|\.(jar|so[.0-9]*) \(deleted\)$' <<<"$files" >/dev/null ||
    [ -n "$(xargs -d '\n' stat -c '%Z %n' <<<"$files" | awk -v at="$started" '$1 > at { print $2 }' | pm owners)" ]; then
    printf 'stale\t%s\n' "$1"
  fi
}

reboot_line() {
  local booted
  booted=$(unit_time UserspaceTimestamp)
  if [ -n "$(find /boot -maxdepth 1 -name 'vmlinuz-*' ! -name '*rescue*' ! -name "vmlinuz-$(uname -r)" -newerct "@$((booted + 1))" 2>/dev/null)" ]; then printf 'reboot\tkernel\n'
  elif [ -e /run/reboot-required ] || [ -e /run/reboot-needed ] || pm replaced_since "$booted"; then echo reboot
  fi
}

watched_units() {
  ((${#unit_patterns[@]} == 0)) || systemctl list-units --all --plain --full --no-legend "${unit_patterns[@]}" | awk '{ print $1 }'
}

list() {
  local unit updates
  status
  (. /etc/os-release; printf 'host\t%s\t%s\t%s\t%s\n' "$manager" "$(boot_id)" "${ID:-}" "${VERSION_ID:-}")
  last_job
  updates=$(pm updates)
  echo "$updates"
  find "$state/files" "$state/incomplete" -type f -printf '%h\t%f\n' 2>/dev/null | sed "s,^$state/,," | tr , :
  # Only versions that the agent has to do with: a host has thousands.
  pm installed | awk -F'\t' 'FILENAME != "-" { split($0, change, "="); known[change[1]]; next }
    $1 in known { print "installed\t" $1 "\t" $2 }' "$state"/jobs/*/changes /dev/null -
  is_locked || pm broken | sed 's/^/broken\t/'
  for unit in $(watched_units); do unit_lines "$unit" 2>/dev/null; done
  # shellcheck disable=SC2046
  replaced_code_lines $(awk -F'\t' '$1 == "update" { print $2 }' <<<"$updates") 2>/dev/null
  reboot_line
  echo end
}

error_in() { { grep -E '^(E|Error|error|dpkg): ' "$1" || tail -n 3 "$1"; } | head -n 3 | tr -s '\t\n ' ' ' | cut -c-400; }

refresh() {
  until pm refresh >"$state/refresh.log" 2>&1; do
    # The host's own timer may be refreshing too.
    if [ "$(pm failure "$state/refresh.log")" = locked ] && ((SECONDS < lock_timeout)); then sleep 1; continue; fi
    error_in "$state/refresh.log" | put "$state/refresh-error"
    return 0
  done
  touch "$state/refreshed"
  rm -f "$state/refresh-error"
}

# Waits up to SECONDS for it to end.
start_refresh() {
  local until=$((SECONDS + $1))
  mkdir -p "$state"
  is_active homeostat-refresh || [[ $(last_job) == *$'\trunning\t'* ]] || detach homeostat-refresh "$state/refresh.sh" refresh
  while ((SECONDS < until)) && is_active homeostat-refresh; do sleep 0.2; done
  status
}

main() {
  if [ "$manager" = auto ]; then
    if [ -s /var/lib/dpkg/status ] && command -v apt-get >/dev/null; then manager=apt
    elif command -v dnf dnf5 >/dev/null; then manager=dnf
    else refuse 'neither apt nor dnf is installed'
    fi
  fi
  pm use
  if [ "$1" = start_job ] && $restarts_services; then remember_services; fi
  "$@"
}
