# --- apt ---

apt_use() { suffix=deb lock_files='/var/lib/dpkg/lock(-frontend)?$'; }
apt_stamp() { stat -Lc '%n %s %y' /var/lib/dpkg/{status,updates} /etc/apt/preferences{,.d/*}; stat -Lc '%n %s %Y' /var/lib/apt/lists/*Packages*; cat /var/lib/apt/lists/*Release /dev/null; }
apt_repair_hint() { echo 'run `dpkg --configure -a` or `apt-get --fix-broken install` on the host'; }
apt_replaced_since() {
  find /var/lib/dpkg/info -regextype posix-extended -regex '.*/(libc6|systemd|dbus(-broker|-daemon)?|linux-firmware|(intel|amd64)-microcode)(:.*)?\.list' \
    -newermt "@$(($1 + 1))" | grep . >/dev/null
}
apt_files() { local name; for name; do grep -sH . /var/lib/dpkg/info/"$name"{,:*}.list; done | sed -E 's,^/var/lib/dpkg/info/([^:/]*)(:[^/]*)?\.list:,\1\t,'; }
apt_native() { sed -E "s/:($(dpkg --print-architecture)|all)(\t|$)/\2/"; }
apt_identify() { dpkg-deb -W --showformat '${Package}:${Architecture}\t${Version}\n' "$1" | apt_native; }
apt_owners() { xargs -rd '\n' dpkg-query -S 2>/dev/null | grep -v '^diversion \|^local diversion ' | sed 's/: \/.*//; s/, /\n/g' | apt_native; }
apt_config_files() { dpkg-query -W -f '${Conffiles}\n' "$@" | awk 'NF { print $1 }'; }
apt_kept_config() { sed -nE "s/^Configuration file '(.*)'.*/\1/p" "$1"; }

# By default a dead mirror is a warning with exit code 0, and old versions of apt ignore the option.
apt_refresh() {
  local out
  out=$(apt-get -q -o APT::Update::Error-Mode=any update 2>&1) && [[ $out != *'W: Failed to fetch'* ]] && return
  echo "$out"
  return 1
}

# Name, version, `hold`, status, source package, its version.
apt_installed() {
  dpkg-query -W -f '${Package}:${Architecture}\t${Version}\t${db:Status-Want}\t${db:Status-Status}\t${source:Package}\t${source:Version}\n' |
    awk -F'\t' '$4 != "not-installed" && $4 != "config-files"' | apt_native
}

apt_broken() {
  local journal=(/var/lib/dpkg/updates/[0-9]*)
  ((${#journal[@]} == 0)) || echo '(journal)'
  apt_installed | awk -F'\t' '$4 ~ /^half-|^unpacked/ { print $1 }'
}

# `Inst shop [1.0] (1.1 Shop:stable-security [all])` as name, from, to, origins.
apt_simulated() { sed -nE 's/^Inst ([^ ]+) (\[([^]]*)\] )?\(([^ ]+) ([^[]*).*/\1\t\3\t\4\t\5/p'; }

# The list of a `file:` repository is a link into it, and apt ignores one that dangles.
apt_lost_list() { find /var/lib/apt/lists -maxdepth 1 -xtype l -printf 'the repository of %l is missing\n' -quit; }

apt_setting() { apt-config dump --format '%v%n' "$1" | sed -n 1p; }

# Priority and description of each list that belongs to a security suite, by its release file: a mirror's address says nothing.
apt_security_lists() {
  apt-cache policy | awk '/^ *-?[0-9]+ / { $1 = $1; list = $0 } $1 == "release" && tolower($0) ~ /[ ,][anl]=[^,]*security/ { print list }'
}

# The candidate may be an ordinary version that includes an earlier security fix.
apt_security_versions() {
  apt-cache madison "$@" | awk -F' *[|] *' 'FILENAME != "-" { sub(/^[^ ]* /, ""); security[$0]; next }
    { sub(/^ */, ""); gsub(/  +/, " ") } $3 in security { print "security-version\t" $1 "\t" $2 }' <(apt_security_lists) -
}

apt_other_updaters() {
  command -v unattended-upgrade >/dev/null && is_timer_on apt-daily-upgrade.timer && [ "$(apt_setting APT::Periodic::Enable)" != 0 ] &&
    [[ ! $(apt_setting APT::Periodic::Unattended-Upgrade) =~ ^(0[smhd]?)?$ ]] && echo apt-daily-upgrade.timer
}

# A default release of `bookworm` outranks `bookworm-security`, whose updates then never become candidates.
apt_release_lock() {
  local release
  release=$(apt_setting APT::Default-Release)
  [ -z "$release" ] || apt_security_lists | awk -v release="$release" '$1 >= 990 { found = 1 }
    END { if (NR && !found) print release "\tAPT::Default-Release" }'
}

apt_updates() {
  local all free names
  outside_influences
  apt_lost_list | sed 's/^/error\t/'
  if ! all=$(apt-get -s --ignore-hold dist-upgrade 2>&1); then
    printf 'error\t%s\n' "$(error_in <(echo "$all"))"
    return
  fi
  all=$(apt_simulated <<<"$all" | awk -F'\t' '$2 != ""')
  [ -n "$all" ] || return 0
  # `upgrade` leaves out what is held, depends on what is held, or would remove a package.
  free=$(apt-get -s --with-new-pkgs upgrade 2>/dev/null | apt_simulated | cut -f1)
  mapfile -t names < <(cut -f1 <<<"$all")
  sed 's/^/update\t/' <<<"$all"
  sed 's/^/free\t/' <<<"$free"
  apt_installed | awk -F'\t' 'NR == FNR { pending[$1]; next } $1 in pending { print "source\t" $1 "\t" $5 "\t" $6 }' <(echo "$all") -
  apt_security_versions "${names[@]}"
  apt-cache show --no-all-versions "${names[@]}" 2>/dev/null |
    awk '/^Package:/ { name = $2 } /^Source:.*\(/ { gsub(/[()]/, ""); print "candidate-source\t" name "\t" $3 }'
}

apt_failure() {
  if grep -qE 'Could not get lock|Unable to (acquire|lock)|is locked by' "$1"; then echo locked
  elif [ -n "$(apt_lost_list)" ]; then echo mirror-unreachable
  elif grep -qE "was not found|Unable to locate|Can't find a source| 404 " "$1"; then echo not-available
  elif grep -qE 'Failed to fetch' "$1"; then echo mirror-unreachable
  else echo other
  fi
}

apt_get_files() {
  require_space < <(apt-get --print-uris download "$@" 2>/dev/null | awk -v at="$state" '{ sum += $3 } END { printf "%.0f %s\n", sum, at }')
  (cd "$job/download" && try apt-get -q -o APT::Sandbox::User=root -o Acquire::Retries=1 download "$@")
}

# Each kernel has a package name of its own.
apt_installed_beside() { :; }
apt_resolve() { apt-get -s --no-remove --no-install-recommends install "${@/=*=/=}" 2>>"$job/log" | apt_simulated | cut -f1; }

# What the closure needs in each folder: its growth, and the old files that dpkg keeps while it unpacks one package.
apt_space() {
  local name from to
  while IFS='=' read -r name from to; do
    dpkg-deb -c "$(stored "$name" "$to")" | awk '/^-/ { sub(/^\.?\/?/, "/", $6); print "new", $3, $6 }' | tee "$job/contents"
    [ -z "$from" ] || dpkg-query -L "$name" 2>/dev/null | grep ^/ | xargs -rd '\n' stat -c '%A %s %n' 2>/dev/null | sed -n 's/^-[^ ]*/old/p'
    ! grep -q '/vmlinuz' "$job/contents" || initramfs_space | sed 's,.*,new &/initrd,'
    echo end
  done <"$job/closure" | awk '$1 == "end" { for (at in old) if (old[at] > most[at]) most[at] = old[at]; split("", old); next }
    { at = split($3, part, "/") > 3 ? "/" part[2] "/" part[3] : "/" part[2] }
    $1 == "new" { need[at] += $2 } $1 == "old" { need[at] -= $2; old[at] += $2 }
    END { for (at in need) if (need[at] + most[at] > 0) printf "%.0f %s\n", need[at] + most[at], at }'
}

apt_download() {
  local name from to missing=()
  # shellcheck disable=SC2046
  try apt-get -s --no-remove --no-install-recommends --only-upgrade install $(printf '%s\n' "$@" | sed 's/=.*=/=/') || fail_by_output
  apt_simulated <"$job/out" | cut -f1-3 | tr '\t' = >"$job/closure"
  while IFS='=' read -r name from to; do
    [ "${held[$name]:-}" != hold ] || fail other "its dependency $name is held"
    touch -c "$(stored "$name" "$to")"
    [ -e "$(stored "$name" "$to")" ] || missing+=("$name=$to")
  done <"$job/closure"
  ((${#missing[@]} == 0)) || apt_get_files "${missing[@]}" || fail_by_output
  keep_downloads
}

# A version that no repository has any more may still be in apt's cache.
apt_download_installed() {
  local one version file offered asked=()
  offered=$(apt-cache madison "${@%=*}" | awk -F' *[|] *' '$3 ~ /Packages$/ { sub(/^ */, "", $1); print $1 "=" $2 }')
  for one in "$@"; do
    version=${one#*=}
    for file in /var/cache/apt/archives/"${one%%[:=]*}_${version/:/%3a}"_*.deb; do cp "$file" "$job/download"; done
    keep_downloads
    if [ ! -e "$(stored "${one%=*}" "$version")" ] && grep -qxF "$one" <<<"$offered"; then asked+=("$one"); fi
  done
  ((${#asked[@]} == 0)) || apt_get_files "${asked[@]}" || [ "$(apt_failure "$job/out")" = not-available ] || fail_by_output
  keep_downloads
  apt_rebuild_missing
}

# With no repositories apt can install nothing but these files.
apt_install() {
  local automatic code
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none
  # apt refuses to start after an interruption.
  if [ -s "$job/broken" ]; then try dpkg --force-confold -i "$@"; dpkg --force-confold --configure --pending >>"$job/log" 2>&1; return; fi
  automatic=$({ apt-mark showauto "${steps[@]%%=*}"; printf '%s\n' "${steps[@]}" | sed -n 's/==.*//p'; } 2>/dev/null)
  try apt-get -qy --no-remove --no-install-recommends --allow-downgrades -o DPkg::Lock::Timeout="$lock_timeout" \
    -o Dpkg::Options::=--force-confold -o Dpkg::Use-Pty=0 -o APT::Sandbox::User=root \
    -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= install "$@"
  code=$?
  # shellcheck disable=SC2086
  [ -z "$automatic" ] || apt-mark auto $automatic >>"$job/log" 2>&1
  return $code
}
