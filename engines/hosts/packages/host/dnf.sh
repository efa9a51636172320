# --- dnf 4 and 5 ---

is_dnf5() { [[ $(readlink -f "$(command -v dnf || command -v dnf5)") == */dnf5 ]]; }
dnf_cli() { if is_dnf5; then dnf5 "$@"; else dnf "$@"; fi; }
dnf_use() { suffix=rpm lock_files='/\.rpm\.lock$'; }
dnf_stamp() { stat -Lc '%n %s %y' "$(rpm -E '%{_dbpath}')"/{rpmdb.sqlite,Packages} /etc/dnf/{dnf.conf,plugins/versionlock.list,versionlock.toml,vars/*}; cat /var/cache/{dnf,libdnf5}/*/repodata/repomd.xml /dev/null; }
dnf_repair_hint() { echo 'run `dnf check` and `dnf remove --duplicates` on the host'; }
# rpm prints an epoch of 0 if the package declares it, and dnf never does.
dnf_native() { sed -E "s/:($(uname -m)|noarch)(\t|$)/\2/; s/\t0:/\t/"; }
dnf_identify() { rpm -qp --nosignature --qf '%{NAME}:%{ARCH}\t%{EVR}\n' "$1" | dnf_native; }
dnf_owners() { xargs -rd '\n' rpm -qf --qf '=%{NAME}:%{ARCH}\n' 2>/dev/null | sed -n 's/^=//p' | dnf_native; }
dnf_files() { rpm -q --qf '[%{=NAME}\t%{FILENAMES}\n]' "$@"; }
dnf_config_files() { rpm -qc "${@/:/.}" | grep ^/; }
dnf_kept_config() { sed -nE 's/.* (\/.*) created as .*\.rpmnew.*/\1/p' "$1"; }
dnf_specs() { printf '%s\n' "$@" | sed -E 's/=.*=/=/; s/^([^:=]*):([^=]*)=(.*)/\1-\3.\2/; s/=/-/'; }

# A repository that is skipped would look like one without updates.
dnf_run() { dnf_cli --setopt='*.skip_if_unavailable=False' --setopt=install_weak_deps=False --setopt=exit_on_lock=True "$@"; }
dnf_refresh() { dnf_run -q --setopt=exit_on_lock=False --refresh makecache; }

dnf_replaced_since() {
  rpm -q --qf '%{INSTALLTIME}\n' glibc systemd dbus dbus-broker linux-firmware microcode_ctl 2>/dev/null |
    awk -v at="$1" '/^[0-9]+$/ && $1 > at { print }' | grep . >/dev/null
}

dnf_all() { rpm -qa --qf '%{NAME}:%{ARCH}\t%{EVR}\t-\tinstalled\t%{SOURCERPM}\n' | grep -v ^gpg-pubkey: | dnf_native; }
# Of several kernels the newest counts. A version lock, `shop-0:1.0-1.*`, holds its package against stored files too.
dnf_installed() {
  local locked
  locked=$(if is_dnf5; then
    # An entry with `!=` only excludes one version.
    awk -F'"' '/^name *=/ { name = $2 } /^comparator *=/ && $2 == "=" { print name }' /etc/dnf/versionlock.toml
  else sed -nE 's/^([0-9]+:)?([^#!].*)-[^-]+-[^-]+$/\2/p' /etc/dnf/plugins/versionlock.list
  fi 2>/dev/null | paste -sd ' ')
  dnf_all | sort -t$'\t' -k1,1 -k2,2Vr |
    awk -F'\t' -v OFS='\t' -v locked=" $locked " '!seen[$1]++ { split($1, name, ":"); if (index(locked, " " name[1] " ")) $3 = "hold"; print }'
}

# Packages whose new version is installed beside the old one.
dnf_installed_beside() {
  rpm -q --qf '=%{NAME}\n' --whatprovides kernel 'installonlypkg(kernel)' 'installonlypkg(kernel-module)' 'installonlypkg(vm)' 'multiversion(kernel)' |
    sed -n 's/^=//p'
}

# An interrupted transaction leaves two versions of a package.
dnf_broken() { dnf_all | cut -f1 | sort | uniq -d | grep -vxFf <(dnf_installed_beside) | grep -v '^kernel' || true; }

dnf_other_updaters() {
  local timer timers=(dnf-automatic-install.timer)
  ! grep -qsiE '^\s*apply_updates\s*=\s*(yes|true|on|1)' /etc/dnf/{,dnf5-plugins/}automatic.conf || timers+=(dnf{,5}-automatic.timer)
  for timer in "${timers[@]}"; do ! is_timer_on "$timer" || echo "$timer"; done
}

# Amazon Linux stays on the release of its image by default. Elsewhere a minor release gets no updates once the next one is
# out, except from extended-support repositories.
dnf_release_lock() (
  . /etc/os-release
  setting=/etc/dnf/vars/releasever
  release=$(cat $setting 2>/dev/null)
  if [ "${ID:-}" = amzn ]; then
    [ -n "$release" ] || release=$(rpm -q --qf '%{VERSION}' system-release) || release=$VERSION_ID
    [ "$release" != latest ] || return 0
  else
    [[ "${ID:-} ${ID_LIKE:-}" == *rhel* && $release == *.* && ! $(echo /var/cache/{dnf,libdnf5}/*/) =~ -(eus|e4s|aus|tus)- ]] || return 0
  fi
  printf '%s\t%s\n' "$release" $setting
)

# Asks the cached lists, ignoring version locks and exclusions.
dnf_query() {
  if is_dnf5; then dnf5 -q -C --setopt='disable_excludes=*' "$@"; else dnf -qC --disableplugin=versionlock --disableexcludes=all "$@"; fi
}

# Every advisory for a version above the installed one, not only the candidate's.
dnf_advisories() {
  { dnf_query updateinfo list --security; dnf_query updateinfo list --with-cve; } 2>/dev/null |
    awk -v OFS='\t' '$2 ~ /Sec\.$|^security$/ { if ($3 ~ /-.*-/) print "advisory", $1, $2, $3; else print "advisory", $1, $3, $4 }'
}

# Those of these packages whose installed version is neither stored nor offered, or stays beside the new one.
dnf_without_rollback() {
  local offered beside name version
  offered=$(dnf_query repoquery --available --qf $'%{name}:%{arch}\t%{evr}\n' "${@/:/.}" 2>/dev/null | dnf_native) || return 0
  beside=$(dnf_installed_beside)
  printf '%s\n' "$@" | grep -xF "$beside"
  dnf_installed | awk -F'\t' -v asked=" $* " 'index(asked, " " $1 " ") { print $1 "\t" $2 }' | grep -vxFf <(echo "$offered") |
    while read -r name version; do [ -e "$(stored "$name" "$version")" ] || echo "$name"; done
}

dnf_updates() {
  local all names
  outside_influences
  if ! all=$(dnf_query repoquery --upgrades --latest-limit 1 --qf $'%{name}:%{arch}\t%{evr}\t%{sourcerpm}\n' 2>&1); then
    printf 'error\t%s\n' "$(error_in <(echo "$all"))"
    return
  fi
  all=$(grep $'\t' <<<"$all" | dnf_native)
  [ -n "$all" ] || return 0
  awk -F'\t' 'NR == FNR { at[$1] = $2; next } $1 in at { source = $3; sub(/-[^-]*-[^-]*$/, "", source)
    print "update\t" $1 "\t" at[$1] "\t" $2 "\t"; print "source\t" $1 "\t" source "\t" at[$1] }' <(dnf_installed) - <<<"$all"
  # Unlike `repoquery`, it obeys version locks.
  dnf_cli -q -C check-update 2>/dev/null | sed -nE '/^Obsoleting/q; s/^([^ ]+)\.([a-z0-9_]+)( .*)?$/free\t\1:\2/p' | dnf_native
  dnf_advisories
  mapfile -t names < <(cut -f1 <<<"$all")
  dnf_without_rollback "${names[@]}" | sed 's/^/no-rollback\t/'
}

dnf_failure() {
  if grep -qiE 'already locked|transaction lock|Could not obtain.*lock' "$1"; then echo locked
  elif grep -qE 'No match for argument|Unable to find a match|not available|No packages marked|Status code: 404' "$1"; then echo not-available
  elif grep -qE 'Failed to download|Error downloading|Cannot download' "$1"; then echo mirror-unreachable
  else echo other
  fi
}

dnf_try() {
  local until=$((SECONDS + lock_timeout))
  until try dnf_run -y "$@"; do
    [ "$(dnf_failure "$job/out")" = locked ] && ((SECONDS < until)) || return 1
    sleep 1
  done
}

# dnf 5 checks no signature when it only downloads, so it rehearses the transaction instead. Its `upgrade` would only download.
dnf_get_files() {
  if is_dnf5; then dnf_try --setopt=tsflags=test --setopt=keepcache=True --setopt=destdir="$job/download" "${1/upgrade/install}" "${@:2}"
  else dnf_try --downloadonly --destdir "$job/download" "$@"
  fi
}

dnf_resolve() {
  local table
  # shellcheck disable=SC2046
  table=$(dnf_run --setopt=exit_on_lock=False --assumeno install $(dnf_specs "$@") 2>&1)
  [[ $table == *'Transaction Summary'* ]] && awk '/^ [^ ]/ { print $1 }' <<<"$table"
}

# rpm checks the space for the packages' own files. A kernel that is removed makes room for the new initramfs.
dnf_space() { [ -e "$job/removes" ] || ! cut -d= -f1 "$job/closure" | grep -xFf <(dnf_installed_beside) >/dev/null || initramfs_space; }

dnf_download() {
  local file name to obsolete
  # shellcheck disable=SC2046
  if ! dnf_get_files upgrade $(dnf_specs "$@"); then
    ! grep -qE 'filtered out by exclude|only excluded packages|excluded by versionlock' "$job/out" || fail other "a package is held: $(error_in "$job/out")"
    fail_by_output
  fi
  ! grep -q ^Downgrading "$job/out" || fail not-available 'dnf goes back only to versions that are stored'
  # An upgrade lists only the kernels beyond the host's installonly_limit under this heading, and never the running one.
  ! grep -q ^Removing "$job/out" || touch "$job/removes"
  for file in "$job"/download/*.rpm; do
    read -r name to < <(dnf_identify "$file")
    echo "$name=${installed[$name]:-}=$to"
  done >"$job/closure"
  # dnf 5 also says `replacing` of a package's own old version.
  obsolete=$(awk '$1 == "replacing" { print $2 }' "$job/out" | grep -vxFf <(sed 's/[:=].*//' "$job/closure"))
  [ -z "$obsolete" ] || fail other "it would remove a package: $obsolete"
  for name in "$@"; do grep -qxF "$name" "$job/closure" || fail not-available "dnf does not offer ${name%%=*} ${name##*=}"; done
  keep_downloads
}

# Versions that no repository has are skipped, unless that is all of them.
dnf_download_installed() {
  # shellcheck disable=SC2046
  dnf_get_files reinstall $(! is_dnf5 || echo --skip-unavailable) $(dnf_specs "$@") || [ "$(dnf_failure "$job/out")" = not-available ] || fail_by_output
  keep_downloads
}

# The files' signatures were checked when they were fetched.
dnf_install() { dnf_try --disablerepo='*' install "$@"; }
