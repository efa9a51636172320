# Commands that may run inside the application, once `homeostat review` has accepted them.
probes:
  - name: read-pages-and-issues
    workload: gitea
    purpose: Renders the repository list and reads issues by API, through the proxy.
    creates: Needs an ordinary account that owns a private repository named probe, with a README, issue 1, and no webhooks or watchers.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - curl -fsS -m 4 http://proxy/explore/repos | grep -c '</html>' && curl -fsS -m 4 -u "$GITEA_USER:$GITEA_PASSWORD" "http://proxy/api/v1/repos/$GITEA_USER/probe/issues?limit=3" | grep -q '"number"'
    timeout: 10s
    work: requests
  - name: create-issue
    workload: gitea
    purpose: Creates an issue in the probe repository through the proxy, then deletes it.
    creates: A temporary issue. Needs the account and its repository named probe.
    deletes: Its own issues.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - u=http://proxy/api/v1/repos/$GITEA_USER/probe/issues; c(){ curl -fsS -m 4 -u "$GITEA_USER:$GITEA_PASSWORD" "$@"; }; z(){ for i in $(c "$u?limit=5" | jq '.[]|select(.title=="oncall-probe").number'); do c -X DELETE "$u/$i"; done; }; trap z EXIT; trap 'exit 1' TERM INT; c --json '{"title":"oncall-probe"}' "$u" | grep -q '"number"'
    timeout: 14s
    work: requests
  - name: upload-attachment
    workload: gitea
    purpose: Uploads an attachment through the proxy, checks its stored size, then deletes it.
    creates: A temporary attachment. Needs the account and issue 1 of its repository named probe.
    deletes: Its own attachments.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - u=http://proxy/api/v1/repos/$GITEA_USER/probe/issues/1/assets; c(){ curl -fsS -m 4 -u "$GITEA_USER:$GITEA_PASSWORD" "$@"; }; z(){ for i in $(c "$u" | jq '.[]|select(.name=="probe.txt").id'); do c -X DELETE "$u/$i"; done; }; trap z EXIT; trap 'exit 1' TERM INT; echo probe | c -F 'attachment=@-;filename=probe.txt' "$u" | jq .size | grep -qx 6
    timeout: 14s
    work: requests
  - name: git-clone-and-push
    workload: ci
    purpose: Clones the probe repository through the proxy and pushes a scratch ref through the Git hooks, then deletes the ref.
    creates: A temporary folder and ref. Needs the account and its repository named probe, with one commit.
    deletes: Its own ref.
    credentials: { GITEA_USER: { file: ./credentials/GITEA_USER }, GITEA_PASSWORD: { file: ./credentials/GITEA_PASSWORD } }
    draftedBy: model
    exec:
      - sh
      - -c
      - d=$(mktemp -d) || exit 1; r=refs/probe/p$$; g(){ timeout 4 git -C "$d" -c credential.helper='!f(){ echo "username=$GITEA_USER"; printf "%s=%s\n" password "$GITEA_PASSWORD"; }; f' "$@"; }; trap 'g push -q origin ":$r"; rm -rf "$d"' EXIT; trap 'exit 1' TERM INT; g clone -q --bare "http://proxy/$GITEA_USER/probe.git" . && g push -q origin "HEAD:$r"
    timeout: 14s
    work: requests
inspections:
  - name: db-blockers
    workload: db
    purpose: Lists sessions that block others or have a transaction open for over 30 s, pid first.
    draftedBy: model
    exec:
      - sh
      - -c
      - psql -XAt -F ' ' -d postgres -c "select pid,usename,application_name,state,wait_event,now()-xact_start from pg_stat_activity where backend_type='client backend' and (xact_start<now()-interval '30s' or pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity)) order by xact_start limit 25" 2>&1; true
    timeout: 8s
  - name: db-limits
    workload: db
    purpose: Shows connection limits, read-only mode and timeouts, with overrides for roles and databases.
    draftedBy: model
    exec:
      - sh
      - -c
      - psql -XAt -d gitea -c "select name,setting,source from pg_settings where name in ('max_connections','default_transaction_read_only','statement_timeout','lock_timeout','synchronous_standby_names')" -c "select rolname,rolcanlogin,rolconnlimit from pg_roles where rolname='gitea'" -c 'select datname,datallowconn,datconnlimit from pg_database' -c 'select setdatabase,setrole::regrole,setconfig from pg_db_role_setting limit 10' 2>&1; true
    timeout: 8s
  - name: webhook-state
    workload: db
    purpose: Shows whether each webhook is active, its last status (1 success, 2 failure), and overdue deliveries.
    draftedBy: model
    exec:
      - sh
      - -c
      - psql -XA -d gitea -c 'select id,repo_id,is_active,last_status from webhook order by id limit 20' -c 'select count(*) as undelivered from hook_task where not is_delivered and id<(select max(id)-2 from hook_task)' 2>&1; true
    timeout: 8s
  - name: git-stale-locks
    workload: gitea
    purpose: Lists Git lock files older than two minutes, which reject pushes.
    draftedBy: model
    exec: [ sh, -c, find /data -maxdepth 8 -name objects -prune -o -name attachments -prune -o -path '*.git/*.lock' -mmin +2 -print 2>&1 | head -25 ]
    timeout: 8s
  - name: data-usage
    workload: gitea
    purpose: Shows the largest folders of Gitea's small data volume, in MiB.
    draftedBy: model
    exec: [ sh, -c, timeout 5 du -xm -d 2 /data 2>/dev/null | sort -rn | head -12 ]
    timeout: 8s
gauges:
  - name: db-connections
    workload: db
    purpose: Client connections against the slots open to ordinary roles.
    draftedBy: model
    exec:
      - psql
      - -XAt
      - -F
      - " "
      - -d
      - postgres
      - -c
      - select count(*),current_setting('max_connections')::int-current_setting('superuser_reserved_connections')::int from pg_stat_activity where backend_type='client backend'
    timeout: 5s
  - name: gitea-data-space
    workload: gitea
    purpose: KiB used on the data volume against its capacity.
    draftedBy: model
    exec: [ sh, -c, "df -Pk /data | awk 'NR==2{print $3,$3+$4}'" ]
    timeout: 5s
repairs:
  - name: end-db-session
    workload: db
    purpose: Ends one session that db-blockers shows holding up work. Not for a migration or backup in progress.
    exec:
      - sh
      - -c
      - echo "select pg_terminate_backend(pid) from pg_stat_activity where pid=:'p' and backend_type='client backend'" | psql -XAt -d postgres -v p="$1" | grep -qx t
      - sh
      - { param: pid }
    instances: one
    params: { pid: { printedBy: db-blockers, is: number } }
    effects: [ interrupts ]
    timeout: 10s
    deletes: The session's uncommitted changes.
    draftedBy: model
    advice: ask
  - name: purge-archive-cache
    workload: gitea
    purpose: Starts Gitea's deletion of generated archives when data-usage shows repo-archive filling the volume. Not for space taken by other data.
    exec: [ sh, -c, curl -fsS -m 25 -u "$GITEA_ADMIN_USER:$GITEA_ADMIN_PASSWORD" -X POST http://localhost:3000/api/v1/admin/cron/delete_repo_archives ]
    instances: one
    effects: [ interrupts ]
    timeout: 30s
    creates: Needs a Gitea administrator account.
    deletes: Cached archives, which are rebuilt on demand.
    credentials: { GITEA_ADMIN_USER: { file: ./credentials/GITEA_ADMIN_USER }, GITEA_ADMIN_PASSWORD: { file: ./credentials/GITEA_ADMIN_PASSWORD } }
    draftedBy: model
    advice: ask
  - name: regenerate-git-hooks
    workload: gitea
    purpose: Rewrites Gitea's Git hooks when pushes fail in a hook or raise no events. Not if the hooks were edited on purpose.
    exec: [ gitea, admin, regenerate, hooks ]
    instances: one
    effects: []
    timeout: 60s
    creates: Git hook scripts.
    deletes: Manual edits to Gitea's hook scripts.
    draftedBy: model
    advice: ask
  - name: flush-queues
    workload: gitea
    purpose: Works off Gitea's queues when webhook-state shows undelivered tasks piling up. Not while the receiver is down.
    exec: [ gitea, manager, flush-queues, --timeout, 30s ]
    instances: all
    effects: []
    timeout: 45s
    draftedBy: model
    advice: unattended
unprobed:
  - "Webhook delivery and handling by ci: its side effects are unknown, so no test event is sent."
  - "Repository creation: too heavy to repeat every 15 s."
  - "Branch updates with new objects: they would leave objects and activity records behind."
