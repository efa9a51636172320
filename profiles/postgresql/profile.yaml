version: 1
description: PostgreSQL with postgres_exporter
recognize:
  images: ['(.*-)?postgres(ql)?(-\d+)?', postgis, pgvector, 'timescaledb(-ha)?', 'spilo-\d+']
  commands: [postgres, postmaster, pg_ctl, pg_ctlcluster, patroni]
  ports: [5432]
  metrics: [pg_up]
  logs: ['^\d{4}-\S+ \S+ \w+ \[\d+\] (\S+ )?(LOG|ERROR|FATAL|PANIC|DETAIL):  ']
concurrency:
  - { settings: [-N, --max_connections, --max-connections], default: 100 }
exporter: { name: postgres_exporter, shows: 'lock waits, connections and replication lag' }
holdsData: true
up: pg_up
metrics:
  # The exporter has `backend_type` since 0.17, and leaves out its own session since 0.18. Older ones count it.
  - { name: work.active, from: pg_stat_activity_count, where: { state: active, backend_type: .+ } }
  - { name: work.active, from: pg_stat_activity_count, where: { state: active }, minus: 1 }
  - name: work.blocked
    from: pg_stat_activity_count
    where: { wait_event_type: Lock }
    while:
      - { from: pg_stat_activity_max_tx_duration, where: { wait_event_type: Lock }, above: 2 }
  # Older exporters have no wait events. Estimate: the active sessions, other than the exporter's and the holder's,
  # while a lock that blocks writes exists and a statement takes long.
  - name: work.blocked
    from: pg_stat_activity_count
    where: { state: active }
    minus: 2
    while:
      - { from: pg_locks_count, where: { mode: (accessexclusive|exclusive|sharerowexclusive|share)lock }, above: 0 }
      - { from: pg_stat_activity_max_tx_duration, where: { state: active }, above: 2 }
limits:
  - resource: connections
    kind: cliff
    settings: [max_connections, -N, POSTGRESQL_MAX_CONNECTIONS]
    default: 100
    # By default, three are kept for superusers.
    plus: -3
    idleThreads: 6
    files:
      - /etc/postgresql
      - /opt/bitnami/postgresql/conf
      - $PGDATA/postgresql.conf
      - $PGDATA/postgresql.auto.conf
  # A number without a unit counts pages.
  - { resource: memory, kind: ceiling, settings: [shared_buffers, -B], times: 8192, default: 16384 }
resources:
  - name: connections
    used: pg_stat_activity_count
    limit:
      - pg_settings_max_connections
      - { from: pg_settings_superuser_reserved_connections, times: -1, optional: true }
# Sources: the messages of PostgreSQL 15, queries.go of postgres_exporter, and postgres/content.md in docker-library/docs.
conditions:
  - id: postgresql-lock-wait
    title: 'Sessions of * wait for a lock'
    heldByClients: true
    begins: ['process \d+ still waiting for \w+ on']
    ends: ['process \d+ acquired \w+ on', 'ERROR:  canceling statement', 'ERROR:  deadlock detected', 'terminating connection due to (administrator|idle-in-transaction|transaction timeout)']
    logs: [canceling statement due to lock timeout]
    clientLogs: [canceling statement due to lock timeout]
    quote: ['Process(es)? holding the lock: ']
    metrics:
      - all: [{ from: pg_stat_activity_max_tx_duration, where: { wait_event_type: Lock }, above: 10 }]
      # Older exporters have no wait events, and no `backend_type`.
      - all:
          - { from: pg_locks_count, where: { mode: (accessexclusive|sharerowexclusive)lock }, above: 0 }
          - { from: pg_stat_activity_max_tx_duration, where: { state: active }, above: 10 }
          - { from: pg_stat_activity_count, where: { state: active, backend_type: '.{0}' }, above: 3 }
    next: Look up the session that holds the lock with pg_blocking_pids(), and end it with pg_terminate_backend(). That rolls back its transaction. More clients would only wait too.
    futile: [memory]
  - id: postgresql-connections-exhausted
    title: '* has no connection left'
    heldByClients: true
    logs:
      - 'sorry, too many clients already'
      - 'remaining connection slots are reserved'
      - 'too many connections for (role|database)'
    clientLogs:
      - 'sorry, too many clients already'
      - 'remaining connection slots are reserved'
      - 'too many connections for (role|database)'
    metrics:
      - all: [{ from: pg_stat_activity_count, over: pg_settings_max_connections, above: 0.96 }]
    futile: [memory]
    next: Count pg_stat_activity by client and state. Shrink or restart the pool that holds the idle sessions; more replicas make it worse.
  - id: postgresql-schema-mismatch
    title: '* queries a table or column that does not exist'
    logs: ['(column|relation) \S+ (of relation \S+ )?does not exist']
    clientLogs: ['(column|relation) \S+ (of relation \S+ )?does not exist']
    blames: client
    helps: [rollback]
    futile: [restart, memory]
    next: The code and the schema differ. Run the missing migration, or roll back the release.
  - id: postgresql-login-refused
    title: 'Logins or permissions are refused for *'
    logs:
      - 'password authentication failed for user'
      - 'no pg_hba\.conf entry for|pg_hba\.conf rejects|is not permitted to log in'
      - 'permission denied for (table|schema|database|sequence)'
    clientLogs:
      - 'password authentication failed for user'
      - 'no pg_hba\.conf entry for|pg_hba\.conf rejects|is not permitted to log in'
      - 'permission denied for (table|schema|database|sequence)'
    blames: client
    helps: [rollback, restart]
    next: Compare the credentials of the client with the account and its grants. After a rotation, restart the client.
  - id: postgresql-read-only
    title: '* is read-only and refuses writes'
    logs: ['cannot execute [A-Z ]+ in a read-only transaction']
    clientLogs: ['cannot execute [A-Z ]+ in a read-only transaction']
    futile: [memory]
    next: If it is a replica, point its clients at the primary. Make it writable only if it is meant to be the primary.
  - id: postgresql-disk-full
    title: '* has no disk space left'
    logs: ['could not (extend|write to) file .{0,120}(No space left on device|wrote only)']
    clientLogs: ['could not (extend|write to) file .{0,120}(No space left on device|wrote only)']
    role: fatal
    futile: [restart, memory, rollback]
    next: Enlarge the volume, and look for an inactive replication slot or a failing archive_command. Never delete files in pg_wal.
  - id: postgresql-wraparound
    title: '* is running out of transaction ids'
    logs: ['to avoid wraparound data loss', 'must be vacuumed (within|before) \d+ ']
    clientLogs: ['to avoid wraparound data loss', 'must be vacuumed (within|before) \d+ ']
    futile: [restart, memory, rollback]
    next: End old and prepared transactions, drop unused replication slots, then run VACUUM.
  - id: postgresql-data-damaged
    title: 'A data file of * is damaged'
    logs: ['invalid page in block', 'missing chunk number \d+ for toast', 'could not locate a valid checkpoint record']
    role: fatal
    futile: [restart, memory]
    next: Copy the data directory first. Then check the disk, and restore a backup or promote a replica.
  - id: postgresql-config-invalid
    title: '* cannot start with its configuration'
    logs:
      - 'FATAL:  (unrecognized configuration parameter|configuration file .* contains errors|database files are incompatible|data directory .* has (invalid|wrong))'
    role: fatal
    futile: [restart, memory]
    next: Correct the setting that the log names, or undo the last change.
  - id: postgresql-replication-broken
    title: '* does not replicate from its primary'
    logs: ['requested WAL segment \w+ has already been removed', 'could not connect to the primary server']
    role: symptom
    lasts: 2m
    next: Check the address and the credentials of the primary. If the log that it needs is gone, seed the replica again.
  - id: postgresql-archiving-failing
    title: '* cannot archive its WAL'
    logs: ['archive command (failed with|was terminated)']
    severity: 4
    lasts: 5m
    next: Repair archive_command or its destination before pg_wal fills the disk.
  - id: postgresql-transaction-aborted
    title: '* keeps using a failed transaction'
    clientLogs: ['current transaction is aborted, commands ignored']
    role: symptom
    blames: client
    helps: [rollback, restart]
    next: Restart the client, and make it roll back after an error.
  - id: postgresql-connection-stale
    title: '* keeps using a closed connection'
    clientLogs:
      - 'InterfaceError.{1,4}(connection|cursor) already closed'
      - 'and is not queryable'
      - 'PSQLException: This connection has been closed'
    role: symptom
    blames: client
    helps: [restart]
    next: Restart the client. Make it reconnect, and retire connections before the server times them out.
  - id: postgresql-unreachable
    title: '* cannot connect to its database'
    clientLogs:
      - 'connection to server at .{0,120}failed: (Connection refused|No route|timeout)'
      - 'could not translate host name'
      - 'ECONNREFUSED \S+:5432\b'
      - ':5432(: connect: connection)? refused'
    role: symptom
    blames: client
    helps: [rollback]
    next: Check the host and port in the settings of the client, and that the server listens there.
  - id: postgresql-deadlocks
    title: 'Transactions of * deadlock'
    logs: ['(ERROR|error|pq|DeadlockDetected)\W+deadlock detected']
    clientLogs: ['(ERROR|error|pq|DeadlockDetected)\W+deadlock detected']
    role: explanation
    next: Make the transactions lock rows in the same order, and retry the one that loses.
  - id: postgresql-statement-timeout
    title: 'Queries of * time out'
    logs: ['canceling statement due to (statement timeout|conflict with recovery)']
    clientLogs: ['canceling statement due to (statement timeout|conflict with recovery)']
    role: symptom
    next: Run EXPLAIN on the query, and look for a missing index or a lock.
  - id: postgresql-shared-memory
    title: '* has run out of shared memory'
    logs: ['could not resize shared memory segment', 'out of shared memory']
    clientLogs: ['could not resize shared memory segment', 'out of shared memory']
    futile: [restart, memory]
    next: If a segment cannot be resized, enlarge /dev/shm. Otherwise raise the setting in the hint, usually max_locks_per_transaction.
  - id: postgresql-sequence-exhausted
    title: 'A sequence of * has reached its maximum'
    logs: ['reached maximum value of sequence']
    clientLogs: ['reached maximum value of sequence']
    futile: [restart, memory, rollback]
    next: Change the sequence and its column to bigint. That locks the table while it is rewritten.
  - id: postgresql-plan-stale
    title: '* uses statements that it prepared before a migration'
    logs: ['cached plan must not change result type']
    clientLogs: ['cached plan must not change result type']
    blames: client
    helps: [restart]
    next: Restart the client, so that it prepares them again.
  - id: postgresql-backend-killed
    title: 'Worker processes of * are killed'
    logs: ['\(PID \d+\) was terminated by signal 9']
    next: This is usually the memory limit. Raise it, or run fewer processes.
  - id: postgresql-slot-inactive
    title: 'An unused replication slot of * holds back WAL'
    metrics:
      - all: [{ from: pg_replication_slots_active, below: 1 }, { from: pg_replication_slots_pg_wal_lsn_diff, above: 1e9 }]
        by: [slot_name]
    severity: 4
    lasts: 10m
    next: Start its consumer again, or drop the slot before pg_wal fills the disk.
commands:
  probes:
    - name: postgresql-write
      purpose: Writes a row and commits it, as a client does. On a standby it only connects.
      creates: A temporary table, which is dropped at once.
      exec:
        - sh
        - -ec
        - >-
          psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c 'do $$ begin if not pg_is_in_recovery() then create temporary
          table probe on commit drop as select 1; end if; end $$'
      every: 30s
      work: requests
  inspections:
    - name: postgresql-sessions
      purpose: Counts the sessions by database, state and what they wait for, with the age of the oldest transaction.
      exec:
        - sh
        - -ec
        - >-
          psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select datname, state, coalesce(wait_event_type, 'running'),
          count(*) || ' sessions', coalesce(date_trunc('second', max(now() - xact_start))::text, '') from pg_stat_activity where backend_type
          = 'client backend' group by 1, 2, 3 order by count(*) desc limit 20"
    - name: postgresql-limits
      purpose: Shows whether it accepts writes, the settings of databases and roles, and the WAL that each replication slot holds.
      exec:
        - sh
        - -ec
        - >-
          psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select 'standby', pg_is_in_recovery()::text union all select
          name, setting from pg_settings where name in ('default_transaction_read_only', 'max_connections', 'statement_timeout',
          'lock_timeout', 'synchronous_standby_names') union all select 'set for ' || coalesce(datname, setrole::regrole::text), s from
          pg_db_role_setting left join pg_database d on d.oid = setdatabase, unnest(setconfig) s where s ~
          '^[a-z_]*(timeout|read_only|search_path)=' union all select 'slot ' || slot_name, 'active=' || active || ' holds ' ||
          pg_size_pretty(pg_current_wal_lsn() - restart_lsn) from pg_replication_slots where not pg_is_in_recovery()"
  gauges:
    - name: postgresql-connections
      purpose: Prints the connections in use, and the number at which clients are refused.
      exec:
        - sh
        - -ec
        - >-
          psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select count(*), current_setting('max_connections')::int -
          current_setting('superuser_reserved_connections')::int from pg_stat_activity where backend_type = 'client backend'"
    - name: postgresql-transaction-ids
      purpose: Prints the age of the oldest transaction id, and the age at which writes are refused.
      exec:
        - sh
        - -ec
        - >-
          psql -XAtqw -F " " -U "${POSTGRES_USER:-postgres}" -d postgres -c "select max(age(datfrozenxid)), 2140000000 from pg_database"
      every: 10m
  repairs:
    - name: end-blocking-sessions
      purpose: Ends the sessions that have blocked others with a transaction of more than 30 s. Not while a migration or a backup runs.
      deletes: The uncommitted writes of those sessions.
      exec:
        - sh
        - -c
        - >-
          psql -Xw -U "${POSTGRES_USER:-postgres}" -d postgres -c
          "select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'client backend' and pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity) and cardinality(pg_blocking_pids(pid)) = 0 and xact_start < now() - interval '30 seconds'"
      advice: ask
      effects: []
      for: [postgresql-lock-wait]
    # It spares sessions that have uncommitted writes or hold an advisory lock.
    - name: end-idle-sessions
      purpose: Ends the sessions that have been idle for a minute, when no connection is left.
      exec:
        - sh
        - -c
        - >-
          psql -Xw -U "${POSTGRES_USER:-postgres}" -d postgres -c
          "select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'client backend' and state like 'idle%' and state_change < now() - interval '1 minute' and backend_xid is null and pid not in (select pid from pg_locks where locktype = 'advisory' and pid is not null)"
      advice: unattended
      effects: []
      for: [postgresql-connections-exhausted]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: connections-exhausted in its log, logs: [recorded/connections-exhausted.log], causes: [postgresql-connections-exhausted] }
  - { name: connections-exhausted in a client's log, clientLogs: [recorded/connections-exhausted.client.log], causes: [postgresql-connections-exhausted] }
  - { name: schema-mismatch in its log, logs: [recorded/schema-mismatch.log], causes: [postgresql-schema-mismatch] }
  - { name: schema-mismatch in a client's log, clientLogs: [recorded/schema-mismatch.client.log], causes: [postgresql-schema-mismatch] }
  - { name: login-refused in its log, logs: [recorded/login-refused.log], causes: [postgresql-login-refused] }
  - { name: login-refused in a client's log, clientLogs: [recorded/login-refused.client.log], causes: [postgresql-login-refused] }
  - { name: read-only in its log, logs: [recorded/read-only.log], causes: [postgresql-read-only] }
  - { name: read-only in a client's log, clientLogs: [recorded/read-only.client.log], causes: [postgresql-read-only] }
  - { name: config-invalid in its log, logs: [recorded/config-invalid.log], causes: [postgresql-config-invalid] }
  - { name: unreachable in a client's log, clientLogs: [recorded/unreachable.client.log], causes: [postgresql-unreachable] }
  - { name: deadlocks in its log, logs: [recorded/deadlocks.log], causes: [postgresql-deadlocks] }
  - { name: deadlocks in a client's log, clientLogs: [recorded/deadlocks.client.log], causes: [postgresql-deadlocks] }
  - { name: statement-timeout in its log, logs: [recorded/statement-timeout.log], causes: [postgresql-statement-timeout] }
  - { name: statement-timeout in a client's log, clientLogs: [recorded/statement-timeout.client.log], causes: [postgresql-statement-timeout] }
  - { name: a session waits, logs: [recorded/lock-wait.log], causes: [postgresql-lock-wait] }
  - { name: it gets the lock, logs: [recorded/lock-wait.log, recorded/lock-released.log], causes: [] }
  - { name: a lock in metrics, scrapes: [locked.prom], causes: [postgresql-lock-wait] }
  - { name: healthy metrics, scrapes: [healthy.prom], causes: [] }
  - { name: nothing waits, scrapes: [healthy.prom], expect: { work.blocked: 0, work.active: 0 } }
  - { name: six sessions wait for a locked table, scrapes: [locked.prom], expect: { work.blocked: 6, work.active: 7 } }
  - { name: a current exporter does not count itself, scrapes: [one-active.prom], expect: { work.active: 1 } }
  - name: idle sessions use connections, and reserved ones are not available
    scrapes: [connections.prom]
    expect: { resource.connections: 65, resource.connections.limit: 97 }
  - { name: sequence-exhausted in a client's log, clientLogs: [recorded/sequence-exhausted.client.log], causes: [postgresql-sequence-exhausted] }
  - { name: plan-stale in a client's log, clientLogs: [recorded/plan-stale.client.log], causes: [postgresql-plan-stale] }
  - { name: shared-memory in a client's log, clientLogs: [recorded/shared-memory.client.log], causes: [postgresql-shared-memory] }
