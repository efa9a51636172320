# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: postgresql-write
    workload: db
    purpose: Writes a row and commits it, as a client does. On a standby it only connects.
    creates: A temporary table, which is dropped at once.
    exec:
      - sh
      - -ec
      - psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c 'do $$ begin if not pg_is_in_recovery() then create temporary table probe on commit drop as select 1; end if; end $$'
    every: 30s
    work: requests
    draftedBy: postgresql
  - name: gitea-read
    workload: gitea
    purpose: Reads the pages and API resources that clients use, and the refs of dev/shop, through the proxy.
    draftedBy: model
    exec:
      - sh
      - -c
      - for p in explore/repos dev/shop/milestones dev/shop/issues/1 api/v1/repos/dev/shop api/v1/repos/dev/shop/labels api/v1/repos/dev/shop/issues/1 'api/v1/repos/dev/shop/issues?limit=3' 'dev/shop.git/info/refs?service=git-upload-pack'; do c=$(curl -sS -m 4 -o /dev/null -w '%{http_code}' "http://proxy/$p"); [ "$c" = 200 ] || { echo "$c $p"; exit 1; }; done
    timeout: 12s
    work: requests
  - name: gitea-issue-attachment
    workload: gitea
    purpose: Creates an issue in a temporary repository through the proxy, and attaches a 2 MB file to it.
    creates: Briefly a private repository homeostat-probe-issue with an issue and an attachment. Needs an ordinary Gitea account that may create and delete its own repositories.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - n=homeostat-probe-issue; r=api/v1/repos/$GITEA_USER/$n; c() { curl -fsS -m 5 -o /dev/null -u "$GITEA_USER:$GITEA_PASSWORD" "$@"; }; z() { c -X DELETE http://localhost:3000/$r 2>/dev/null; }; trap z EXIT; trap 'exit 1' TERM INT HUP; z; c --json "{\"name\":\"$n\",\"private\":true}" http://proxy/api/v1/user/repos && c --json '{"title":"homeostat-probe"}' http://proxy/$r/issues && head -c 2000000 /dev/urandom | c -F 'attachment=@-;filename=homeostat-probe.zip' http://proxy/$r/issues/1/assets && c http://proxy/$r/issues/1
    timeout: 15s
    work: requests
  - name: gitea-push
    workload: gitea
    purpose: Pushes a 5 MB commit to a temporary repository through the proxy, and checks that Gitea serves the new ref.
    creates: Briefly a private repository homeostat-probe-push and a folder in /tmp. Needs an ordinary Gitea account that may create and delete its own repositories.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - n=homeostat-probe-push; r=$GITEA_USER/$n; d=$(mktemp -d /tmp/homeostat-probe-XXXXXX) || exit 1; c() { curl -fsS -m 4 -u "$GITEA_USER:$GITEA_PASSWORD" "$@"; }; z() { c -X DELETE http://localhost:3000/api/v1/repos/$r >/dev/null 2>&1; }; trap 'rm -rf "$d"; z' EXIT; trap 'exit 1' TERM INT HUP; z; c -o /dev/null --json "{\"name\":\"$n\",\"private\":true,\"auto_init\":true,\"readme\":\"Default\"}" http://proxy/api/v1/user/repos && cd "$d" && git init -q -b $n && head -c 5000000 /dev/urandom > $n && git -c core.compression=0 add . && git -c user.name=$n -c user.email=$n commit -qm $n && GIT_TERMINAL_PROMPT=0 timeout 8 git -c core.compression=0 -c credential.helper='!f() { printf "%s=%s\n" username "$GITEA_USER" password "$GITEA_PASSWORD"; }; f' push -q http://proxy/$r.git $n && sleep 2 && c "http://proxy/$r.git/info/refs?service=git-upload-pack" | grep -aq "$(git rev-parse HEAD)"
    timeout: 15s
    work: requests
  - name: gitea-shop-accepts-push
    workload: gitea
    purpose: Does the first step of a push to dev/shop, as a dry run does, and changes nothing.
    creates: Needs a Gitea account with write access to dev/shop.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec: [ sh, -c, curl -fsS -m 6 -u "$GITEA_USER:$GITEA_PASSWORD" 'http://proxy/dev/shop.git/info/refs?service=git-receive-pack' | grep -aq report-status ]
    timeout: 8s
    work: requests
  - name: gitea-webhook-delivery
    workload: db
    purpose: "Checks the real webhook deliveries without sending one: no recent task has waited over 15 s, and those of the last 20 s did not all fail."
    draftedBy: model
    exec:
      - sh
      - -c
      - r=$(psql -XAt -d gitea -c "select count(*) filter (where not is_delivered and age between 15 and 600)=0 and coalesce(bool_or(is_succeed) filter (where is_delivered and age between 2 and 20),true) from (select is_delivered,is_succeed,extract(epoch from now())-delivered/1e9 as age from hook_task order by id desc limit 200) t") && [ "$r" = t ]
    timeout: 8s
    work: jobs
inspections:
  - name: postgresql-sessions
    workload: db
    purpose: Counts the sessions by database, state and what they wait for, with the age of the oldest transaction.
    exec:
      - sh
      - -ec
      - psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select datname, state, coalesce(wait_event_type, 'running'), count(*) || ' sessions', coalesce(date_trunc('second', max(now() - xact_start))::text, '') from pg_stat_activity where backend_type = 'client backend' group by 1, 2, 3 order by count(*) desc limit 20"
    draftedBy: postgresql
  - name: postgresql-limits
    workload: db
    purpose: Shows whether it accepts writes, the settings of databases and roles, and the WAL that each replication slot holds.
    exec:
      - sh
      - -ec
      - psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select 'standby', pg_is_in_recovery()::text union all select name, setting from pg_settings where name in ('default_transaction_read_only', 'max_connections', 'statement_timeout', 'lock_timeout', 'synchronous_standby_names') union all select 'set for ' || coalesce(datname, setrole::regrole::text), s from pg_db_role_setting left join pg_database d on d.oid = setdatabase, unnest(setconfig) s where s ~ '^[a-z_]*(timeout|read_only|search_path)=' union all select 'slot ' || slot_name, 'active=' || active || ' holds ' || pg_size_pretty(pg_current_wal_lsn() - restart_lsn) from pg_replication_slots where not pg_is_in_recovery()"
    draftedBy: postgresql
  - name: nginx-configuration
    workload: proxy
    purpose: Shows whether the configuration on disk would load, with its limits and timeouts.
    exec:
      - sh
      - -ec
      - conf=$(tr '\0' ' ' </proc/1/cmdline | sed -nE 's/.*nginx.* -c ([^ ]+).*/\1/p'); nginx -T ${conf:+-c "$conf"} 2>&1 | grep -E '^nginx:|^\s*(client_max_body_size|worker_(processes|connections)|limit_(req|conn)|proxy_[a-z]+_timeout) ' | head -30
    draftedBy: nginx
  - name: gitea-disk
    workload: gitea
    purpose: Shows how full /data is, and its largest folders and files.
    draftedBy: model
    exec:
      - sh
      - -c
      - df --output=pcent,ipcent,target /data /tmp; timeout 4 du -xm -d3 /data 2>/dev/null | sort -rn | head -14; timeout 3 find /data -xdev -type f -size +8M -printf '%k KiB %p\n' 2>/dev/null | sort -rn | head -8; exit 0
    timeout: 10s
  - name: gitea-locks-permissions
    workload: gitea
    purpose: Lists old Git lock files, folders that Gitea cannot write to, and hooks that are not executable.
    draftedBy: model
    exec:
      - sh
      - -c
      - timeout 6 find /data -xdev -name lost+found -prune -o '(' -type f -path '*.git/*' -name '*.lock' ! -newermt '15 seconds ago' -printf 'stale-lock %p\n' -o -type d ! -writable -printf 'unwritable %m %u %p\n' -o -type f -path '*.git/hooks/*' ! -name '*.sample' ! -executable -printf 'hook-not-executable %p\n' ')' 2>&1 | head -25; exit 0
    timeout: 8s
  - name: gitea-state
    workload: gitea
    purpose: Shows the state of Gitea's process, its answers directly and through the proxy, and when its configuration was changed.
    draftedBy: model
    exec:
      - sh
      - -c
      - grep State /proc/1/status; for h in localhost:3000 proxy; do curl -s -m 3 -o /dev/null -w "%{http_code} $h\n" http://$h/api/healthz; done; stat -c '%y %n' /data/custom/conf/app.ini; cat /proc/[0-9]*/comm 2>/dev/null | grep '^git' | sort | uniq -c; exit 0
    timeout: 10s
  - name: gitea-webhooks-and-flags
    workload: db
    purpose: Shows webhooks with their last status, waiting deliveries, and counts of archived or broken repositories and blocked accounts.
    draftedBy: model
    exec:
      - sh
      - -c
      - "PGCONNECT_TIMEOUT=3 PGOPTIONS='-c statement_timeout=1500' psql -XAt -d gitea -c \"select 'hook '||id||' active='||is_active||' last_status(1 ok, 2 failed)='||last_status from webhook order by id limit 15\" -c \"select 'waiting over 10 s: '||count(*) from hook_task where not is_delivered and delivered/1e9<extract(epoch from now())-10\" -c \"select 'repo '||id||' archived='||is_archived||' status='||status from repository where is_archived or status<>0 limit 8\" -c \"select 'blocked accounts: '||count(*) from \\\"user\\\" where type=0 and (prohibit_login or not is_active or must_change_password)\" 2>&1; exit 0"
    timeout: 10s
  - name: db-stopped-processes
    workload: db
    purpose: Lists the processes that a signal has stopped.
    draftedBy: model
    exec: [ sh, -c, "grep -s '^State:.T' /proc/[0-9]*/status | head -20; exit 0" ]
    timeout: 5s
  - name: proxy-processes-and-temp
    workload: proxy
    purpose: Shows stopped nginx processes and the state of its temporary folders, which large uploads need.
    draftedBy: model
    exec: [ sh, -c, "grep -s '^State:.T' /proc/[0-9]*/status | head; stat -c '%a %U %n' /tmp/body /tmp/proxy 2>&1; df --output=pcent,target /tmp; exit 0" ]
    timeout: 5s
gauges:
  - name: postgresql-connections
    workload: db
    purpose: Prints the connections in use, and the number at which clients are refused.
    exec:
      - sh
      - -ec
      - psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select count(*), current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int from pg_stat_activity where backend_type = 'client backend'"
    draftedBy: postgresql
  - name: postgresql-transaction-ids
    workload: db
    purpose: Prints the age of the oldest transaction id, and the age at which writes are refused.
    exec: [ sh, -ec, 'psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select max(age(datfrozenxid)), 2140000000 from pg_database"' ]
    every: 600s
    draftedBy: postgresql
  - name: nginx-connections
    workload: proxy
    purpose: Prints the open connections to clients and upstreams, and the number that all workers together can hold.
    exec:
      - sh
      - -ec
      - "conf=$(tr '\\0' ' ' </proc/1/cmdline | sed -nE 's/.*nginx.* -c ([^ ]+).*/\\1/p'); each=$(nginx -T ${conf:+-c \"$conf\"} 2>/dev/null | sed -nE 's/^[^#]*worker_connections +([0-9]+).*/\\1/p'); workers=$(grep -als '^nginx: worker' /proc/[0-9]*/cmdline | wc -l); echo \"$(cat /proc/net/tcp* | grep -c ' 01 ' || true) $((workers * ${each:-512}))\""
    draftedBy: nginx
  - name: gitea-data-space
    workload: gitea
    purpose: Prints the KiB used on /data and its capacity.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /data | awk 'NR==2{print $3, $3+$4}'" ]
    timeout: 5s
repairs:
  - name: end-blocking-sessions
    workload: db
    purpose: Ends the sessions that have blocked others with a transaction of more than 30 s. Not while a migration or a backup runs.
    exec:
      - sh
      - -c
      - psql -Xw -U "${POSTGRES_USER:-postgres}" -d postgres -c "select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'client backend' and pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity) and cardinality(pg_blocking_pids(pid)) = 0 and xact_start < now() - interval '30 seconds'"
    effects: []
    for: [ postgresql-lock-wait ]
    deletes: The uncommitted writes of those sessions.
    advice: ask
    draftedBy: postgresql
  - name: end-idle-sessions
    workload: db
    purpose: Ends the sessions that have been idle for a minute, when no connection is left.
    exec:
      - sh
      - -c
      - psql -Xw -U "${POSTGRES_USER:-postgres}" -d postgres -c "select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'client backend' and state like 'idle%' and state_change < now() - interval '1 minute' and backend_xid is null and pid not in (select pid from pg_locks where locktype = 'advisory' and pid is not null)"
    effects: []
    for: [ postgresql-connections-exhausted ]
    advice: unattended
    draftedBy: postgresql
  - name: reload-nginx
    workload: proxy
    purpose: Reloads the configuration, so that the names of upstreams are resolved again. It also applies any edit that is on disk.
    signal: SIGHUP
    effects: []
    for: [ nginx-upstream-unreachable ]
    advice: unattended
    draftedBy: nginx
  - name: gitea-move-archive-cache
    workload: gitea
    purpose: When repo-archive fills /data, moves the generated download archives to /tmp and leaves links in their place. Gitea can make them again. Refuses below 70 % use.
    exec:
      - sh
      - -c
      - "[ $(df --output=pcent /data | tr -dc 0-9) -ge 70 ] || exit 1; d=$(mktemp -d /tmp/gitea-archives-XXXXXX) || exit 1; find /data -xdev -type f -path '*/repo-archive/*' ! -path '*/repo-archive/tmp/*' ! -path '*.git/*' -exec sh -c 'd=$1; shift; for f; do mkdir -p \"$d${f%/*}\" && mv -n \"$f\" \"$d$f\" && ln -s \"$d$f\" \"$f\" && echo moved; done' sh \"$d\" {} + | grep -c moved"
    instances: one
    effects: []
    timeout: 45s
    creates: A folder /tmp/gitea-archives-* and links to the files in it.
    draftedBy: model
    advice: unattended
  - name: gitea-delete-archive-cache
    workload: gitea
    purpose: Has Gitea delete all generated download archives, when repo-archive fills /data or its files are missing.
    exec: [ sh, -c, curl -fsS -m 40 -X POST -u "$GITEA_ADMIN_USER:$GITEA_ADMIN_PASSWORD" http://localhost:3000/api/v1/admin/cron/delete_repo_archives ]
    instances: one
    effects: []
    timeout: 45s
    creates: Needs a Gitea administrator's account.
    deletes: The cached download archives of all repositories.
    credentials: { GITEA_ADMIN_USER: { file: ./credentials/GITEA_ADMIN_USER }, GITEA_ADMIN_PASSWORD: { file: ./credentials/GITEA_ADMIN_PASSWORD } }
    draftedBy: model
    advice: ask
  - name: gitea-move-stale-locks
    workload: gitea
    purpose: Moves aside all Git lock files older than 20 s that block pushes, shown as stale-lock. Refuses while a Git process that writes keeps running.
    exec:
      - sh
      - -c
      - i=0; while grep -qsazE '^(receive-pack|gc|repack|pack-refs|update-ref|fetch)$' /proc/[0-9]*/cmdline; do i=$((i+1)); [ $i -lt 10 ] || exit 1; sleep 1; done; d=/data/stale-locks-$(date +%s); find /data -xdev -path '/data/stale-locks-*' -prune -o -type f -path '*.git/*' -name '*.lock' ! -newermt '20 seconds ago' -exec sh -c 'mkdir -p "$1${2%/*}" && mv -nv "$2" "$1$2.stale"' sh "$d" {} ';' | grep .
    instances: one
    effects: []
    timeout: 30s
    creates: A folder /data/stale-locks-* with the moved files.
    draftedBy: model
    advice: unattended
  - name: gitea-regenerate-hooks
    workload: gitea
    purpose: Rewrites Gitea's own Git hooks in all repositories, when they are missing, broken or not executable, so that pushes fail or are not registered.
    exec: [ gitea, --config, /data/custom/conf/app.ini, admin, regenerate, hooks ]
    instances: one
    effects: []
    timeout: 45s
    creates: Gitea's standard hook scripts.
    draftedBy: model
    advice: unattended
  - name: gitea-flush-queues
    workload: gitea
    purpose: Makes Gitea work off its queues when webhook deliveries wait. Does not help if deliveries are tried and fail.
    exec: [ gitea, --config, /data/custom/conf/app.ini, manager, flush-queues, --timeout, 30s ]
    instances: all
    effects: []
    timeout: 40s
    draftedBy: model
    advice: unattended
  - name: gitea-restore-folder-access
    workload: gitea
    purpose: Gives Gitea back access to its own folders that show as unwritable. Not if an operator has frozen them on purpose.
    exec: [ sh, -c, "find /data -xdev -type d -user git ! -perm -u=rwx -exec chmod u+rwx {} ';' -print | grep -c ." ]
    instances: one
    effects: [ releases ]
    timeout: 30s
    draftedBy: model
    advice: ask
  - name: gitea-continue
    workload: gitea
    purpose: Continues Gitea's processes when a signal has stopped them (state T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: db-continue
    workload: db
    purpose: Continues PostgreSQL's processes when a signal has stopped them (state T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
  - name: proxy-continue
    workload: proxy
    purpose: Continues nginx's processes when a signal has stopped them (state T). Changes nothing otherwise.
    exec: [ sh, -c, "p=$(grep -ls '^State:.T' /proc/[0-9]*/status | cut -d/ -f3); [ -n \"$p\" ] && kill -CONT $p" ]
    instances: all
    effects: []
    timeout: 10s
    draftedBy: model
    advice: unattended
unprobed:
  - No webhook is sent as a test, because it would start work in ci; only the record of real deliveries is checked.
  - Real writes to dev/shop are not probed, because they would change users' data; temporary repositories stand in for it.
  - Archive downloads are not probed, because the logs show none and they leave cached files behind.
