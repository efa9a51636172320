# --- Restarting services after a patch ---

# Only a service that ran when a package job began is ever started.
remember_services() {
  mkdir -p "$state"
  { cat "$state/ran" 2>/dev/null; service_lines | awk -F'\t' '$3 == "running" && $9 == "allowed" { print $2 }'; } | sort -u | put "$state/ran"
}

# Each argument is NAME=RUN, or NAME=none for a stopped service, so a repeated or delayed request cannot end the next run.
restart_services() {
  local one name lines stale now run rule due=()
  lines=$(service_lines) stale=$(replaced_code_lines 2>/dev/null)
  [[ $lines == *$'services\tread' ]] || refuse 'systemd does not list its services'
  for one; do
    name=${one%=*}
    IFS='|' read -r _ _ now _ _ _ run _ rule _ < <(grep -F $'service\t'"$name"$'\t' <<<"$lines" | tr '\t' '|')
    [ "${rule:-allowed}" = allowed ] && grep -qsxF "$name" "$state/ran" && ! any_matches "$name" "${unit_patterns[@]}" "${never_restart[@]}" ||
      refuse "$name may not be restarted"
    [ "${run:-none}" = "${one##*=}" ] || continue
    [ "$now" != running ] || grep -qxF $'stale-service\t'"$name" <<<"$stale" || continue
    # With a broken configuration sshd would stop and not start again, which locks everybody out.
    case $now/$name in running/ssh.service | running/sshd.service) sshd -t >/dev/null 2>&1 || continue ;; esac
    due+=("$name")
  done
  ((${#due[@]} > 0)) || return 0
  systemctl reset-failed -- "${due[@]}" 2>/dev/null
  systemctl --no-block restart -- "${due[@]}" && echo "${due[*]}"
}
