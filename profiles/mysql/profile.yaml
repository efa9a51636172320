version: 1
description: MySQL or MariaDB with mysqld_exporter
recognize:
  images: ['(.*-)?(mysql|mariadb)(-server|-galera)?', 'percona(-server|-xtradb-cluster)?']
  commands: ['(mysqld|mariadbd)([-_]safe)?']
  ports: [3306]
  metrics: [mysql_up]
  logs: ['^\d{4}-\S+ +([\d:]+ )?\d+ \[(Note|Warning|ERROR|System)\] ']
concurrency:
  - { settings: [--max-connections, --max_connections], default: 151 }
exporter: { name: mysqld_exporter, shows: 'lock waits, connections and replication' }
holdsData: true
up: mysql_up
metrics:
  # Tells consumers that wait for the database from those that are stuck by themselves.
  - { name: work.blocked, from: mysql_global_status_innodb_row_lock_current_waits }
limits:
  # MySQL 8 starts far more threads of its own than MariaDB.
  - resource: connections
    kind: cliff
    programs: ['.*mariadb.*']
    settings: [max_connections]
    default: 151
    idleThreads: 8
    files: [/etc/my.cnf, /etc/my.cnf.d, /etc/mysql, /opt/bitnami/mariadb/conf]
  - resource: connections
    kind: cliff
    settings: [max_connections]
    default: 151
    idleThreads: 36
    files: [/etc/my.cnf, /etc/my.cnf.d, /etc/mysql, /opt/bitnami/mysql/conf]
  - { resource: memory, kind: ceiling, settings: [innodb_buffer_pool_size], default: 134217728 }
resources:
  - { name: connections, used: mysql_global_status_threads_connected, limit: mysql_global_variables_max_connections }
  - name: memory
    role: ceiling
    used: mysql_global_status_innodb_buffer_pool_bytes_data
    limit: mysql_global_variables_innodb_buffer_pool_size
# Sources: the list in dev.mysql.com/doc/en/common-errors.html, the messages of MariaDB 10.11, and
# info_schema_processlist.go of mysqld_exporter.
conditions:
  - id: mysql-lock-wait
    title: 'Sessions of * wait for a lock'
    heldByClients: true
    clientLogs: ['Lock wait timeout exceeded', 'ER_LOCK_WAIT_TIMEOUT']
    metrics:
      - all:
          - { from: mysql_global_status_innodb_row_lock_current_waits, above: 0 }
          - { from: mysql_global_status_innodb_row_lock_waits, rate: true, below: 2 }
      # Low, because clients with a timeout never wait long.
      - all: [{ from: mysql_info_schema_processlist_seconds, where: { state: 'waiting.for.*(lock|flush)' }, above: 2 }]
      # Its name in older exporters.
      - all: [{ from: mysql_info_schema_threads_seconds, where: { state: 'waiting.for.*(lock|flush)' }, above: 2 }]
    futile: [memory]
    next: Find the blocking session in sys.innodb_lock_waits or SHOW PROCESSLIST, and KILL it. That rolls back its transaction. More clients would only wait too.
  - id: mysql-connections-exhausted
    title: '* has no connection left'
    heldByClients: true
    logs: ['Too many connections', 'ER_CON_COUNT_ERROR', '(more than|exceeded the) .{1,2}max_user_connections']
    # redis-py has the same words for its own pool.
    clientLogs: ['(?<!\bConnectionError: |MaxConnectionsError: )Too many connections', 'ER_CON_COUNT_ERROR', '(more than|exceeded the) .{1,2}max_user_connections']
    metrics:
      - all: [{ from: mysql_global_status_threads_connected, over: mysql_global_variables_max_connections, above: 0.99 }]
    futile: [memory]
    next: Count SHOW PROCESSLIST by host. Shrink or restart the pool that holds the sleeping sessions; more replicas make it worse.
  - id: mysql-schema-mismatch
    title: '* queries a table or column that does not exist'
    clientLogs:
      - 'Unknown column \S+ in '
      - 'Table \S+ doesn.{1,2}t exist'
      - 'Field \S+ doesn.{1,2}t have a default value'
      - 'ER_(BAD_FIELD_ERROR|NO_SUCH_TABLE)'
      - 'Unknown database \S'
    blames: client
    helps: [rollback]
    futile: [restart, memory]
    next: The code and the schema differ. Run the missing migration, or roll back the release.
  - id: mysql-login-refused
    title: 'Logins or permissions are refused for *'
    logs: ['Access denied for user .{0,120}(using password: YES|to database)']
    clientLogs:
      - 'Access denied for user'
      - 'command denied to user'
      - 'is not allowed to connect to this (MySQL|MariaDB)'
      - 'Your password has expired\. To log in|blocked because of too many credential errors'
      - 'Access denied, this account is locked'
      - 'ER_(ACCESS_DENIED_ERROR|NOT_SUPPORTED_AUTH_MODE)'
    blames: client
    helps: [rollback, restart]
    next: Compare the credentials of the client with the account and its grants. After a rotation, restart the client.
  - id: mysql-read-only
    title: '* is read-only and refuses writes'
    clientLogs: ['running with the --(super-)?read-only']
    futile: [memory]
    next: If it is a replica, point its clients at the primary. Make it writable only if it is meant to be the primary.
  - id: mysql-host-blocked
    title: '* blocks a host after failed connections'
    clientLogs: ['is blocked because of many connection errors']
    next: Run mysqladmin flush-hosts, and find what aborts its handshakes, such as a TCP probe.
  - id: mysql-disk-full
    title: '* has no disk space left'
    logs: ['Disk (is )?full', 'No space left on device', 'The table \S+ is full']
    clientLogs: ['The table \S+ is full', 'Got error 28 .{0,40}from storage engine']
    role: fatal
    futile: [restart, rollback]
    next: Enlarge the volume or the size limit of the table, or purge binary logs that no replica needs.
  - id: mysql-data-damaged
    title: 'A data file of * is damaged'
    logs: ['Database page corruption on disk', 'is marked as crashed and']
    clientLogs: ['Database page corruption on disk', 'is marked as crashed and']
    role: fatal
    futile: [restart, memory]
    next: Copy the data directory first. Then check the disk, and restore a backup or promote a replica.
  - id: mysql-config-invalid
    title: '* cannot start with its configuration'
    logs: ['\[ERROR\] .{0,80}unknown (variable|option)', 'Database is uninitialized and password option']
    role: fatal
    futile: [restart, memory]
    next: Correct the setting that the log names, or undo the last change.
  - id: mysql-replication-broken
    title: '* does not replicate from its primary'
    metrics:
      - all:
          - { from: mysql_slave_status_slave_sql_running, below: 1 }
          - { from: mysql_slave_status_last_sql_errno, above: 0 }
      - all:
          - { from: mysql_slave_status_slave_io_running, below: 1 }
          - { from: mysql_slave_status_last_io_errno, above: 0 }
      # The names since MySQL 8.4.
      - all:
          - { from: mysql_slave_status_replica_sql_running, below: 1 }
          - { from: mysql_slave_status_last_sql_errno, above: 0 }
      - all:
          - { from: mysql_slave_status_replica_io_running, below: 1 }
          - { from: mysql_slave_status_last_io_errno, above: 0 }
    role: symptom
    lasts: 2m
    next: Check the address and the credentials of the primary. If the log that it needs is gone, seed the replica again.
  - id: mysql-packet-too-large
    title: '* refuses packets above max_allowed_packet'
    logs: ['packet bigger than .{1,2}max_allowed_packet', '[Pp]acket for query is too large']
    clientLogs: ['packet bigger than .{1,2}max_allowed_packet', '[Pp]acket for query is too large']
    futile: [memory]
    next: Raise max_allowed_packet and reconnect the clients, or send smaller rows.
  - id: mysql-statements-leaked
    title: '* has used up the prepared statements of its database'
    clientLogs: ['create more than max_prepared_stmt_count']
    blames: client
    helps: [rollback, restart]
    next: Restart the client that prepares statements without closing them.
  - id: mysql-value-refused
    title: '* writes values that do not fit their column'
    clientLogs:
      - '(Data too long|Out of range value) for column'
      - 'Incorrect \w+ value: .{0,120}for column'
      - 'Failed to read auto-increment value'
    role: symptom
    blames: client
    helps: [rollback]
    futile: [restart, memory]
    next: Widen the column or its character set, or correct the code that writes the value.
  - id: mysql-connection-stale
    title: '* keeps using a closed connection'
    clientLogs:
      - '[Ss]erver has gone away'
      - 'Lost connection to (MySQL )?server during query'
      - '[Cc]ommands out of sync'
      - 'add new command when connection is in closed state'
      - 'Cannot enqueue \w+ after fatal error'
      - 'No operations allowed after connection closed'
      - 'PROTOCOL_CONNECTION_LOST'
      - 'disconnected by the server because of inactivity'
    role: symptom
    blames: client
    helps: [restart]
    next: Restart the client. Make it reconnect, and retire connections before the server times them out.
  - id: mysql-unreachable
    title: '* cannot connect to its database'
    clientLogs:
      - 'Can.{1,2}t connect to (local )?(MySQL |MariaDB )?server (on|through socket)'
      - 'Communications link failure'
      - 'ECONNREFUSED \S+:3306\b'
      - ':3306: connect: '
    role: symptom
    blames: client
    helps: [rollback]
    next: Check the host and port in the settings of the client, and that the server listens there.
  - id: mysql-deadlocks
    title: 'Transactions of * deadlock'
    clientLogs: ['Deadlock found when trying to get lock']
    role: explanation
    next: Make the transactions lock rows in the same order, and retry the one that loses.
  - id: mysql-statement-timeout
    title: 'Queries of * time out'
    clientLogs: ['max_statement_time exceeded', 'maximum statement execution time exceeded']
    role: symptom
    next: Run EXPLAIN on the query, and look for a missing index or a lock.
  - id: mysql-queries-stalled
    title: 'Queries of * run, but almost no write gets through'
    metrics:
      - all:
          - { from: mysql_global_status_threads_running, above: 2 }
          - { from: mysql_global_status_commands_total, where: { command: insert|update|delete }, rate: true, below: 0.1 }
    role: explanation
    next: Look in SHOW PROCESSLIST for a table or metadata lock, such as that of a backup or an ALTER TABLE.
  - id: mysql-quota-reached
    title: 'An account of * has used up its hourly quota'
    clientLogs: ['has exceeded the .{1,2}max_(questions|updates|\w+_per_hour)']
    futile: [memory]
    next: Raise the limit that the error names with ALTER USER.
  - id: mysql-buffer-too-small
    title: 'Queries of * do not fit its buffers'
    clientLogs: ['Out of sort memory', 'number of locks exceeds the lock table size']
    role: symptom
    futile: [restart, memory]
    next: Sort or change fewer rows at once, or raise sort_buffer_size for sorts and innodb_buffer_pool_size for locks.
  - id: mysql-files-unwritable
    title: '* cannot write its files'
    logs: ['Can.{1,2}t create/write to file']
    clientLogs: ['Can.{1,2}t create/write to file']
    role: fatal
    futile: [memory]
    next: Check the owner, the mount and the free space of the folder that the log names.
commands:
  probes:
    - name: mysql-write
      purpose: Writes a row to a temporary table and reads it, as a client does.
      creates: A temporary table, which ends with its session.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne
          "create temporary table mysql.probe select 1 as n; select n from mysql.probe"
      every: 30s
      work: requests
  inspections:
    - name: mysql-sessions
      purpose: Shows whether it accepts writes, and counts the sessions by database, command and state, with the longest time.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne
          "select 'read_only', @@read_only; select db, command, state, count(*), concat(max(time), ' s') from information_schema.processlist
          group by 1, 2, 3 order by 4 desc limit 20"
  gauges:
    - name: mysql-connections
      purpose: Prints the connections in use, and the number at which clients are refused.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN"; $(command -v mariadb || command -v mysql) -uroot -Ne
          "select count(*), @@max_connections from information_schema.processlist"
  repairs:
    # By default, MariaDB does not show who holds a table, metadata or backup lock. For those, it ends the sessions
    # that have slept since before the wait and have no uncommitted writes.
    - name: mysql-end-blocking-sessions
      purpose: Ends the sessions that have blocked others for more than 30 s. Not while a migration or a backup runs.
      deletes: The uncommitted writes of those sessions.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN";
          sql=$(command -v mariadb || command -v mysql);
          kills=$($sql -uroot -Ne "select distinct concat('kill ', blocking_pid, ';') from sys.innodb_lock_waits where blocking_trx_started < now() - interval 30 second and blocking_pid not in (select waiting_pid from sys.innodb_lock_waits)
          union select concat('kill ', id, ';') from information_schema.processlist where command = 'Sleep' and time > 30
          and time >= (select max(time) from information_schema.processlist where state like 'Waiting for % lock' and time > 2)
          and id not in (select trx_mysql_thread_id from information_schema.innodb_trx where trx_rows_modified > 0)");
          echo "$kills" | $sql -uroot -v --force
      advice: ask
      effects: []
      for: [mysql-lock-wait]
    # It spares sessions that have uncommitted writes.
    - name: mysql-end-idle-sessions
      purpose: Ends the sessions that have been idle for a minute, when no connection is left.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN";
          sql=$(command -v mariadb || command -v mysql);
          kills=$($sql -uroot -Ne "select concat('kill ', id, ';') from information_schema.processlist where command = 'Sleep' and time > 60 and id not in (select trx_mysql_thread_id from information_schema.innodb_trx where trx_rows_modified > 0)");
          echo "$kills" | $sql -uroot -v --force
      advice: unattended
      effects: []
      for: [mysql-connections-exhausted]
    # A server with a source or a binary log may be a replica or a fenced primary, where writes would split the data.
    - name: mysql-allow-writes
      purpose: Turns read_only off on a server that takes no part in replication. Not if a person has set it on purpose.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN";
          sql=$(command -v mariadb || command -v mysql);
          replication=$($sql -uroot -Ne "show /*M! all replicas status */ /*!80022 replica status */; select 1 from dual where @@log_bin");
          test -z "$replication" || { echo "refused, because this server may take part in replication"; exit 1; };
          $sql -uroot -ve "set global read_only = off"
      advice: ask
      effects: []
      for: [mysql-read-only]
    - name: mysql-flush-hosts
      purpose: Unblocks the hosts that were blocked after failed connections.
      exec:
        - sh
        - -ec
        - >-
          LOGIN=$(printenv MARIADB_ROOT_PASSWORD || printenv MYSQL_ROOT_PASSWORD ||
          cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}"); export MYSQL_PWD="$LOGIN";
          $(command -v mariadb-admin || command -v mysqladmin) -uroot flush-hosts
      advice: unattended
      effects: []
      for: [mysql-host-blocked]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: lock-wait in a client's log, clientLogs: [recorded/lock-wait.client.log], causes: [mysql-lock-wait] }
  - { name: lock-wait in metrics, scrapes: [recorded/healthy.prom, recorded/lock-wait.prom], causes: [mysql-lock-wait] }
  - { name: connections-exhausted in a client's log, clientLogs: [recorded/connections-exhausted.client.log], causes: [mysql-connections-exhausted] }
  - { name: connections-exhausted in metrics, scrapes: [recorded/connections-exhausted.prom], causes: [mysql-connections-exhausted] }
  - { name: schema-mismatch in a client's log, clientLogs: [recorded/schema-mismatch.client.log], causes: [mysql-schema-mismatch] }
  - { name: login-refused in its log, logs: [recorded/login-refused.log], causes: [mysql-login-refused] }
  - { name: login-refused in a client's log, clientLogs: [recorded/login-refused.client.log], causes: [mysql-login-refused] }
  - { name: read-only in a client's log, clientLogs: [recorded/read-only.client.log], causes: [mysql-read-only] }
  - { name: config-invalid in its log, logs: [recorded/config-invalid.log], causes: [mysql-config-invalid] }
  - { name: packet-too-large in its log, logs: [recorded/packet-too-large.log], causes: [mysql-packet-too-large] }
  - { name: packet-too-large in a client's log, clientLogs: [recorded/packet-too-large.client.log], causes: [mysql-packet-too-large] }
  - { name: connection-stale in a client's log, clientLogs: [recorded/connection-stale.client.log], causes: [mysql-connection-stale] }
  - { name: connection-stale in the log of mysql2, clientLogs: [recorded/connection-stale.node.client.log], causes: [mysql-connection-stale] }
  - { name: unreachable in a client's log, clientLogs: [recorded/unreachable.client.log], causes: [mysql-unreachable] }
  - { name: deadlocks in a client's log, clientLogs: [recorded/deadlocks.client.log], causes: [mysql-deadlocks] }
  - { name: statement-timeout in a client's log, clientLogs: [recorded/statement-timeout.client.log], causes: [mysql-statement-timeout] }
  - { name: healthy metrics, scrapes: [recorded/healthy.prom, recorded/healthy.prom], causes: [] }
  - { name: a locked table, scrapes: [recorded/table-lock.prom], causes: [mysql-lock-wait] }
  - { name: quota-reached in a client's log, clientLogs: [recorded/quota-reached.client.log], causes: [mysql-quota-reached] }
  - { name: value-refused in a client's log, clientLogs: [recorded/value-refused.client.log], causes: [mysql-value-refused] }
  - { name: statements-leaked in a client's log, clientLogs: [recorded/statements-leaked.client.log], causes: [mysql-statements-leaked] }
  - { name: a backup lock whose waiters give up after 5 s, scrapes: [recorded/backup-lock.prom], causes: [mysql-lock-wait] }
  - { name: nothing waits, scrapes: [recorded/healthy.prom], expect: { work.blocked: 0 } }
  - { name: a locked row, scrapes: [recorded/lock-wait.prom], expect: { work.blocked: 1 } }
