# --- apt: the file of an installed version, rebuilt from the host ---

# Sorts the package's paths into the lists `folders`, `files` and `diverted` of the current folder.
apt_sort_paths() {
  touch folders files diverted
  dpkg-query -L "$1" | awk 'FILENAME != "-" { omitted[$0]; next }
    /^(locally diverted|diverted by .*) to: / { sub(/^[^\/]*/, ""); moved[paths[n]] = $0; next }
    /^\// && $0 != "/." && !($0 in omitted) { paths[++n] = $0; sub(/\/[^\/]*$/, ""); parents[$0] }
    END { for (i = 1; i <= n; i++) { path = paths[i]
      if (path in parents) print path >"folders"
      else if (path in moved) print path "\t" moved[path] >"diverted"
      else print path >"files" } }' omitted -
}

# Copies the paths on stdin to ./tree. Many hosts leave out documentation, so a path may be missing.
apt_copy_paths() {
  local path
  while IFS= read -r path; do if [ -e "$path" ] || [ -L "$path" ]; then printf '.%s\0' "$path"; fi; done |
    tar -C / -c --no-recursion "$@" --null -T - | tar -C tree -xp
}

# An edited file that went into the package would count as unedited after a rollback, and the next update would overwrite it.
# So the package gets the candidate's copy of it, which makes dpkg leave the host's alone.
apt_sort_config() {
  local line path
  touch omitted edited
  while read -r line; do
    [[ $line =~ ^(/.*)\ ([0-9a-f]{32}|newconffile)(.*)$ ]] || continue
    path=${BASH_REMATCH[1]}
    if [ -n "${BASH_REMATCH[3]}" ]; then echo "$path" >>omitted; continue; fi
    echo "$path"
    [ ! -L "$path" ] && [ "$(md5sum 2>/dev/null <"$path")" = "${BASH_REMATCH[2]}  -" ] || echo "$path" | tee -a omitted >>edited
  done < <(dpkg-query -W -f '${Conffiles}\n' "$1") >config
}

# apt_rebuild NAME FROM TO. A subshell for `set -e`, so never call it in a condition.
apt_rebuild() (
  set -e
  local name=$1 path moved
  [[ $name == *:* ]] || ! dpkg-query -s "$name:$(dpkg --print-architecture)" >/dev/null 2>&1 || name+=:$(dpkg --print-architecture)
  # Only root may read it: the host may have restricted some of the files.
  mkdir -m 700 "$job/download/rebuild"
  cd "$job/download/rebuild"
  mkdir -p tree/DEBIAN
  apt_sort_config "$name"
  apt_sort_paths "$name"
  # With a lost file list, the rollback would delete the package's files.
  [ -n "$(dpkg-query -L "$name" | sed -n '/^\//p')" ]
  # /lib is a folder in the package and a link on the host.
  apt_copy_paths --dereference <folders
  apt_copy_paths <files
  while IFS=$'\t' read -r path moved; do
    if [ -f "$moved" ] || [ -L "$moved" ]; then cp -aT "$moved" "tree$path"; fi
  done <diverted
  [ ! -s edited ] || dpkg-deb --fsys-tarfile "$(stored "$1" "$3")" | tar -C tree -xp -T <(sed 's/^/./' edited) || true
  dpkg-query --control-path "$name" | while read -r path; do cp -p "$path" "tree/DEBIAN/${path##*.}"; done
  while read -r path; do [ ! -e "tree$path" ] || echo "$path" >>tree/DEBIAN/conffiles; done <config
  dpkg-query -s "$name" | awk '/^[^ ]/ { skip = /^(Status|Conffiles|Config-Version|Triggers-[A-Za-z]*):/ } !skip' >tree/DEBIAN/control
  TMPDIR=$PWD dpkg-deb -Zgzip -z1 -b tree rebuilt
  [ "$(apt_identify rebuilt)" = "$1"$'\t'"$2" ]
  chmod 600 rebuilt
  mv rebuilt "$(stored "$1" "$2")"
)

apt_rebuild_missing() {
  local name from to
  while IFS='=' read -r name from to; do
    [ -n "$from" ] && [ ! -e "$(stored "$name" "$from")" ] || continue
    # The copy, and the archive of it.
    require_space < <(dpkg-query -W -f '${Installed-Size}\n' "$name" | awk -v at="$state" '{ printf "%.0f %s\n", $1 * 2048, at }')
    apt_rebuild "$name" "$from" "$to" </dev/null >>"$job/log" 2>&1
    [ ! -e "$(stored "$name" "$from")" ] || echo "$name" >>"$job/rebuilt"
    rm -rf "$job/download/rebuild"
  done <"$job/closure"
}
