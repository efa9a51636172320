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
  - name: read-issue
    workload: proxy
    purpose: Renders an issue page of dev/shop through nginx and requires a complete page.
    draftedBy: model
    exec: [ bash, -c, set -o pipefail; curl -fsS -m 5 -A homeostat-probe http://127.0.0.1/dev/shop/issues/1 | grep -c '</html>' ]
    timeout: 7s
    work: requests
  - name: git-list-refs
    workload: proxy
    purpose: Lists the branches of dev/shop over Git HTTP, as a fetch does first.
    draftedBy: model
    exec: [ sh, -c, GIT_TERMINAL_PROMPT=0 timeout 5 git ls-remote --exit-code --heads http://127.0.0.1/dev/shop.git >/dev/null ]
    timeout: 7s
    work: requests
  - name: webhooks-delivered
    workload: db
    purpose: "Follows real webhooks: fails if one of the latest 20 is still undelivered while a task is stuck behind at least ten newer ones. Passes when deliveries keep up."
    draftedBy: model
    exec:
      - sh
      - -c
      - r=$(psql -XAt -d gitea -c 'select count(*) from (select is_delivered, row_number() over (order by id desc) n from hook_task order by id desc limit 20) t where n>10 and not is_delivered') && echo "overdue $r" && [ "$r" = 0 ]
    timeout: 6s
    work: jobs
  - name: next-issue-number
    workload: db
    purpose: Checks without writing that each repository's next issue number is free; otherwise creating issues there fails.
    draftedBy: model
    exec:
      - sh
      - -c
      - r=$(psql -XAt -d gitea -c 'select count(*) from issue_index x join issue i on i.repo_id=x.group_id and i.index=x.max_index+1') && echo "collisions $r" && [ "$r" = 0 ]
    timeout: 6s
    work: requests
  - name: refs-unlocked
    workload: gitea
    purpose: "Follows real pushes: fails if a ref lock has been held for over 15 s, which blocks pushes to that ref."
    draftedBy: model
    exec:
      - sh
      - -c
      - cd /data/data/gitea-repositories || exit 1; ! find . -path '*.git/objects' -prune -o -type f \( -path '*/refs/*.lock' -o -name HEAD.lock -o -name packed-refs.lock \) -mmin +0.25 -print | grep .
    timeout: 6s
    work: requests
  - name: attachment-storage-write
    workload: gitea
    purpose: Writes 4 MiB to an unlinked file in the attachment folder as Gitea's user. Fails if the volume is full or the folder is unwritable.
    creates: A temporary homeostat-probe file, unlinked at once
    draftedBy: model
    exec:
      - sh
      - -c
      - test -w /data/data/attachments && f=$(mktemp /data/data/attachments/tmp/homeostat-probe.XXXXXX) || exit 1; trap 'rm -f "$f"' EXIT; exec 3>"$f"; rm "$f"; head -c 4194304 /dev/zero >&3
    timeout: 6s
    work: requests
  - name: push-handshake
    workload: proxy
    purpose: Authenticates and opens a push to dev/shop without sending anything. Fails if the account or repository refuses pushes.
    creates: Needs an account and token with write access to dev/shop.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_TOKEN: { file: ./credentials/GITEA_TOKEN } }
    draftedBy: model
    exec:
      - bash
      - -c
      - set -o pipefail; curl -fsS -m 5 -u "$GITEA_USER:$GITEA_TOKEN" 'http://127.0.0.1/dev/shop.git/info/refs?service=git-receive-pack' | grep -ac report-status
    timeout: 7s
    work: requests
  - name: webhooks-succeed
    workload: db
    purpose: "Follows real webhooks: fails if an active hook had at least two deliveries in the last 30 s and all failed. Passes in a lull."
    draftedBy: model
    exec:
      - sh
      - -c
      - "r=$(psql -XAt -d gitea -c 'select hook_id from (select hook_id,is_delivered,is_succeed,delivered from hook_task order by id desc limit 100) t join webhook w on w.id=hook_id where w.is_active and is_delivered and delivered/1e9>extract(epoch from now())-30 group by 1 having count(*)>1 and not bool_or(is_succeed)') && echo \"failing hooks: $r\" && [ -z \"$r\" ]"
    timeout: 6s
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
  - name: gitea-storage
    workload: gitea
    purpose: Shows what fills /data, and Git lock files older than 15 s.
    draftedBy: model
    exec:
      - sh
      - -c
      - find /data -path '*.git/objects' -prune -o -path '*.git/*' -name '*.lock' -mmin +0.25 -printf 'stale-lock %p\n' | head -10; df -h /data; du -xm -d 3 /data | sort -rn | head -14
    timeout: 10s
  - name: counters-behind
    workload: db
    purpose: Lists issue counters and id sequences that are behind their tables, as after a restore.
    draftedBy: model
    exec:
      - sh
      - -c
      - psql -XAt -d gitea -c "select 'issue-counter-behind repo '||group_id from issue_index x where max_index<(select max(index) from issue where repo_id=x.group_id)" -c "select 'sequence-behind '||sequencename from pg_sequences join pg_tables on sequencename=tablename||'_id_seq' where coalesce(last_value,0)<(xpath('//m/text()',query_to_xml(format('select max(id) m from %I',tablename),false,true,'')))[1]::text::bigint" 2>&1 | head -30
    timeout: 10s
  - name: webhook-state
    workload: db
    purpose: Shows webhook states and the outcomes of the latest deliveries.
    draftedBy: model
    exec:
      - sh
      - -c
      - psql -XA -d gitea -c 'select id,repo_id,is_active,last_status from webhook order by id limit 15' -c 'select is_delivered,is_succeed,count(*) from (select * from hook_task order by id desc limit 20) t group by 1,2' 2>&1; exit 0
    timeout: 6s
  - name: gitea-folders
    workload: gitea
    purpose: Shows where repositories, archives, queues and attachments are kept.
    draftedBy: model
    exec: [ find, /data, -maxdepth, "4", -name, "*.git", -prune, -print, -o, -type, d, -print ]
    timeout: 10s
    once: true
    declined: true
  - name: gitea-settings
    workload: gitea
    purpose: Shows storage paths, limits and queue settings without secrets.
    draftedBy: model
    exec: [ grep, -E, "^(\\[|(ROOT|PATH|APP_DATA_PATH|TYPE|MAX_SIZE|MAX_FILES|ALLOWED_TYPES|ENABLED|MAX_OPEN_CONNS|DELIVER_TIMEOUT) *=)", /data/custom/conf/app.ini ]
    timeout: 5s
    once: true
    declined: true
  - name: ci-source
    workload: ci
    purpose: Shows how webhooks are handled.
    draftedBy: model
    exec: [ cat, /app/ci.py ]
    timeout: 5s
    once: true
    declined: true
  - name: repositories
    workload: db
    purpose: Shows which repositories exist, and the webhook task columns.
    draftedBy: model
    exec: [ psql, -XA, -d, gitea, -c, "select id,owner_name,name,is_private,is_archived from repository limit 30", -c, \d hook_task ]
    timeout: 5s
    once: true
    declined: true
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
  - name: gitea-volume
    workload: gitea
    purpose: KiB used on /data against its capacity; pushes and uploads fail when it is full.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /data | awk 'NR==2{print $3,$3+$4}'" ]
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
  - name: advance-issue-counters
    workload: db
    purpose: Raises every issue counter that counters-behind lists to its highest issue number. Changes nothing otherwise.
    exec:
      - sh
      - -c
      - psql -XAt -d gitea -c 'update issue_index x set max_index=m from (select repo_id,max(index) m from issue group by 1) i where i.repo_id=x.group_id and max_index<m' | grep '^UPDATE [1-9]'
    instances: one
    effects: []
    timeout: 20s
    draftedBy: model
    advice: unattended
  - name: advance-sequences
    workload: db
    purpose: Raises every id sequence that counters-behind lists, ending duplicate key errors. Never lowers one.
    exec:
      - sh
      - -c
      - psql -XAt -d gitea -c "select setval(quote_ident(s),m) from (select sequencename::text s,last_value v,(xpath('//m/text()',query_to_xml(format('select max(id) m from %I',tablename),false,true,'')))[1]::text::bigint m from pg_sequences join pg_tables on sequencename=tablename||'_id_seq') t where coalesce(v,0)<m" | grep .
    instances: one
    effects: []
    timeout: 20s
    draftedBy: model
    advice: unattended
  - name: regenerate-git-hooks
    workload: gitea
    purpose: Rewrites Gitea's own Git hooks when pushes fail because a hook is missing or names a wrong path. Not for other push failures.
    exec: [ gitea, admin, regenerate, hooks ]
    instances: one
    effects: []
    timeout: 40s
    creates: Gitea's generated hook scripts
    draftedBy: model
    advice: unattended
  - name: set-aside-git-locks
    workload: gitea
    purpose: Moves Git lock files older than 20 s, as gitea-storage lists, to /data/stale-locks. Refuses while a git process older than 20 s could own them.
    exec:
      - bash
      - -c
      - p=$(ps -eo etimes=,comm=,args=) || exit 1; awk '$1>20 && $2~/^git($|-)/ && !/cat-file|defunct/{b=1} END{exit b}' <<<"$p" || exit 1; cd /data/data/gitea-repositories || exit 1; d=/data/stale-locks/$EPOCHSECONDS; r=1; while IFS= read -r -d '' f; do mkdir -p "$d/${f%/*}" && mv -nv "$f" "$d/$f" || exit 1; r=0; done < <(find . -path '*.git/objects' -prune -o -type f -name '*.lock' -mmin +0.33 -print0); exit $r
    instances: one
    effects: []
    timeout: 20s
    creates: /data/stale-locks, holding the moved files
    draftedBy: model
    advice: unattended
  - name: move-archive-cache
    workload: gitea
    purpose: Moves generated download archives to /var/tmp when gitea-storage shows repo-archive filling /data. Those downloads may fail until the files are moved back or Gitea's archive cleanup runs.
    exec:
      - sh
      - -c
      - cd /data/data/repo-archive && [ -n "$(find . -type f -print -quit)" ] && [ $(df -Pk /var/tmp | awk 'NR==2{print $4}') -gt 1048576 ] && d=$(mktemp -d /var/tmp/repo-archive.XXXXXX) && mv -n ./* "$d"/ && echo "moved to $d"
    instances: one
    effects: []
    timeout: 45s
    creates: A folder /var/tmp/repo-archive.* with the moved archives
    draftedBy: model
    advice: unattended
unprobed:
  - "Creating issues and uploading attachments through the API: they change users' data, so only the issue counter and storage are checked."
  - "Complete pushes with their hooks: they change repositories and trigger CI, so only the handshake and ref locks are checked."
  - "Archive downloads and issue search: the logs show none."
