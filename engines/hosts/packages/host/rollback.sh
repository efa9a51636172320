# --- What can go back, and what fits ---

# The lines of the closure that have to be installed for these changes. All of it, if the solver cannot tell.
needed_for() {
  local names
  (($# > 0)) || return 0
  names=$(pm resolve "$@") || names=$(cut -d= -f1 "$job/closure")
  awk -F'[:=]' 'NR == FNR { needed[$1]; next } $1 in needed' <(printf '%s\n' "$names" "$@") "$job/closure"
}

# Those of the changes that need a line of $job/unasked. Halving saves most runs of the solver.
needing_unasked() {
  needed_for "$@" | grep -xFf "$job/unasked" >/dev/null || return 0
  if (($# == 1)); then echo "$1"; return; fi
  needing_unasked "${@:1:$# / 2}"
  needing_unasked "${@:$# / 2 + 1}"
}

# The changes that a rollback leaves in place: those without an old file, new packages, and whatever these cannot do without.
kept_changes() {
  local name from to beside kept
  beside=$(pm installed_beside)
  while IFS='=' read -r name from to; do
    [ -z "$from" ] || { [ -e "$(stored "$name" "$from")" ] && ! grep -qxF "$name" <<<"$beside"; } || echo "$name=$from=$to"
  done <"$job/closure" >"$job/lost"
  mapfile -t kept < <(grep -xFf "$job/changes" "$job/lost")
  # Approvers see only the requested packages, so a dependency that cannot go back counts against those that need it.
  needed_for "${kept[@]}" | grep -vxFf - "$job/lost" >"$job/unasked"
  mapfile -t kept < <(cat "$job/lost"; grep == "$job/closure"; [ ! -s "$job/unasked" ] || needing_unasked "${wanted[@]}")
  needed_for "${kept[@]}"
}

reversible_changes() {
  local name from to
  printf '%s\n' "${wanted[@]}" | while IFS='=' read -r name from to; do
    [ ! -e "$(stored "$name" "$from")" ] || [ -e "$state/incomplete/$name@$from" ] || echo "$name=$from=$to"
  done
}

# Reads lines of `BYTES FOLDER`, and fails the job unless each file system has room for its sum.
require_space() {
  local bytes folder short
  short=$(while read -r bytes folder; do
    until [ -e "$folder" ]; do folder=$(dirname "$folder"); done
    echo "$bytes $(stat -fc '%a %S' "$folder/") $(stat -Lc %m "$folder/")"
  done | awk '{ need[$4] += $1; free[$4] = $2 * $3 }
    END { for (at in need) if (need[at] > free[at]) printf "%s has %d MiB free and needs %d MiB; ", at, free[at] / 2^20, need[at] / 2^20 + 1 }')
  [ -z "$short" ] || fail other "not enough space: ${short}remove old kernels or other files there"
}

# A new kernel's initramfs is in no package. It will be about as large as the latest one.
initramfs_space() {
  find /boot -maxdepth 1 -type f \( -name 'initrd.img-*' -o -name 'initramfs-*' \) ! -name '*rescue*' ! -name '*kdump*' \
    -printf '%T@ %s /boot\n' 2>/dev/null | sort -n | tail -n 1 | cut -d' ' -f2-
}
