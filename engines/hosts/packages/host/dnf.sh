# --- dnf ---

dnf_use() { suffix=rpm lock_files='/\.rpm\.lock$'; }
dnf_stamp() { stat -Lc '%n %s %y' "$(rpm -E '%{_dbpath}')"/{rpmdb.sqlite,Packages} /etc/dnf/{dnf.conf,plugins/versionlock.list}; cat /var/cache/dnf/*/repodata/repomd.xml /dev/null; }
dnf_repair_hint() { echo 'run `dnf check` and `dnf remove --duplicates` on the host'; }
dnf_native() { sed -E "s/:($(uname -m)|noarch)(\t|$)/\2/"; }
dnf_identify() { rpm -qp --nosignature --qf '%{NAME}:%{ARCH}\t%{EVR}\n' "$1" | dnf_native; }
dnf_owners() { xargs -rd '\n' rpm -qf --qf '=%{NAME}:%{ARCH}\n' 2>/dev/null | sed -n 's/^=//p' | dnf_native; }
dnf_config_files() { rpm -qc "${@/:/.}" | grep ^/; }
dnf_kept_config() { sed -nE 's/^warning: (.*) created as .*\.rpmnew$/\1/p' "$1"; }
dnf_specs() { printf '%s\n' "$@" | sed -E 's/=.*=/=/; s/^([^:=]*):([^=]*)=(.*)/\1-\3.\2/; s/=/-/'; }

# A repository that is skipped would look like one without updates. No old kernel is removed to make room for a new one.
dnf_run() { dnf --setopt='*.skip_if_unavailable=False' --setopt=installonly_limit=0 --setopt=install_weak_deps=False --setopt=exit_on_lock=True "$@"; }
dnf_refresh() { dnf_run -q --setopt=exit_on_lock=False --refresh makecache; }

dnf_replaced_since() {
  rpm -q --qf '%{INSTALLTIME}\n' glibc systemd dbus dbus-broker linux-firmware microcode_ctl 2>/dev/null |
    awk -v at="$1" '/^[0-9]+$/ && $1 > at { print }' | grep . >/dev/null
}

dnf_all() { rpm -qa --qf '%{NAME}:%{ARCH}\t%{EVR}\t-\tinstalled\t%{SOURCERPM}\n' | grep -v ^gpg-pubkey: | dnf_native; }
# Of several kernels the newest counts. A version lock, `shop-0:1.0-1.*`, holds its package against stored files too.
dnf_installed() {
  local locked
  locked=$(sed -nE 's/^([0-9]+:)?([^#!].*)-[^-]+-[^-]+$/\2/p' /etc/dnf/plugins/versionlock.list 2>/dev/null | paste -sd ' ')
  dnf_all | sort -t$'\t' -k1,1 -k2,2Vr |
    awk -F'\t' -v OFS='\t' -v locked=" $locked " '!seen[$1]++ { split($1, name, ":"); if (index(locked, " " name[1] " ")) $3 = "hold"; print }'
}

# An interrupted transaction leaves two versions of a package.
dnf_broken() {
  dnf_all | cut -f1 | sort | uniq -d | grep -vxFf <(rpm -q --qf '%{NAME}\n' --whatprovides kernel 'installonlypkg(kernel)' 'installonlypkg(kernel-module)' 'installonlypkg(vm)') |
    grep -v '^kernel' || true
}

dnf_updates() {
  local all query=(-qC repoquery --upgrades --latest-limit 1 --qf $'%{name}:%{arch}\t%{evr}\t%{sourcerpm}\n')
  if ! all=$(dnf --disableplugin=versionlock --disableexcludes=all "${query[@]}" 2>&1); then
    printf 'error\t%s\n' "$(error_in <(echo "$all"))"
    return
  fi
  all=$(grep $'\t' <<<"$all" | dnf_native)
  [ -n "$all" ] || return 0
  awk -F'\t' 'NR == FNR { at[$1] = $2; next } $1 in at { source = $3; sub(/-[^-]*-[^-]*$/, "", source)
    print "update\t" $1 "\t" at[$1] "\t" $2 "\t"; print "source\t" $1 "\t" source "\t" at[$1] }' <(dnf_installed) - <<<"$all"
  # Unlike `repoquery`, it obeys version locks.
  dnf -qC check-update 2>/dev/null | sed -nE '/^Obsoleting/q; s/^([^ ]+)\.([a-z0-9_]+)( .*)?$/free\t\1:\2/p' | dnf_native
  { dnf -qC --disableplugin=versionlock --disableexcludes=all updateinfo list --security
    dnf -qC --disableplugin=versionlock --disableexcludes=all updateinfo list --with-cve; } 2>/dev/null |
    awk '$2 ~ /Sec\.$|^security$/ { print "advisory\t" $1 "\t" $2 "\t" $3 }'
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

dnf_download() {
  local file name to
  # shellcheck disable=SC2046
  if ! dnf_try --downloadonly --destdir "$job/download" upgrade $(dnf_specs "$@"); then
    ! grep -q 'filtered out by exclude' "$job/out" || fail other "a package is held: $(error_in "$job/out")"
    fail_by_output
  fi
  ! grep -qE '^ +replacing |^Removing' "$job/out" || fail other "it would remove a package: $(grep -E -m1 -A1 '^ +replacing |^Removing' "$job/out")"
  for file in "$job"/download/*.rpm; do
    read -r name to < <(dnf_identify "$file")
    echo "$name=${installed[$name]:-}=$to"
  done >"$job/closure"
  for name in "$@"; do grep -qxF "$name" "$job/closure" || fail not-available "dnf does not offer ${name%%=*} ${name##*=}"; done
  keep_downloads
}

# Versions that no repository has are skipped, unless that is all of them.
dnf_download_installed() {
  # shellcheck disable=SC2046
  dnf_try --downloadonly --destdir "$job/download" reinstall $(dnf_specs "$@") || [ "$(dnf_failure "$job/out")" = not-available ] || fail_by_output
  keep_downloads
}

# The files' signatures were checked when they were fetched.
dnf_install() { dnf_try --disablerepo='*' install "$@"; }
