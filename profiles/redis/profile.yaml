version: 1
description: Redis or Valkey with redis_exporter
queues:
  depth: [redis_key_size]
  labels: [key]
  within: [job, db]
  except: 'unacked.*|_kombu\..*|celery-task-meta-.*|(.*:)?(cache|sessions?|dead|failed|completed)(:.*)?'
  needs: the list's name in the exporter's --check-single-keys
recognize:
  images: ['(.*-)?(redis|valkey|keydb)(-stack)?(-server)?']
  commands: ['(redis|valkey|keydb)-server']
  ports: [6379]
  metrics: [redis_up]
  logs: ['^\d+:[MSC] \d\d \w{3} \d{4} [\d:.]+ [-.*#] ']
exporter: { name: redis_exporter, shows: 'memory, clients, failed saves and the length of lists' }
holdsData: true
keepsDataInMemory: true
persistsWith: [--appendonly=yes]
up: redis_up
# Redis deletes a list when it becomes empty.
absentWhenZero: [redis_key_size]
# redis_blocked_clients is not work.blocked: it counts idle consumers.
requests:
  protocol: redis
  counters: [redis_commands_processed_total]
limits:
  - { resource: connections, kind: cliff, settings: [maxclients], default: 10000 }
  - resource: memory
    kind: ceiling
    settings: [maxmemory]
    when: { settings: [maxmemory-policy], is: allkeys-.* }
  # It evicts only the keys that have a TTL, and refuses writes if there are none.
  - resource: memory
    kind: unknown
    settings: [maxmemory]
    when: { settings: [maxmemory-policy], is: volatile-.* }
  - { resource: memory, kind: cliff, settings: [maxmemory] }
resources:
  - { name: memory, role: ceiling, used: redis_memory_used_bytes, limit: redis_memory_max_bytes }
  # Otherwise Redis evicts keys at its ceiling. A volatile policy evicts only those that have a TTL.
  - name: maxmemory
    unit: By
    advice: Redis refuses writes at maxmemory. Give keys a TTL, choose an eviction policy, or raise maxmemory.
    used: redis_memory_used_bytes
    limit: redis_memory_max_bytes
    while: [{ from: redis_instance_info, where: { maxmemory_policy: noeviction } }]
  - name: maxmemory
    unit: By
    advice: Redis refuses writes at maxmemory. Give keys a TTL, choose an eviction policy, or raise maxmemory.
    used: redis_memory_used_bytes
    limit: redis_memory_max_bytes
    while:
      - { from: redis_instance_info, where: { maxmemory_policy: volatile-.* } }
      - { from: redis_db_keys_expiring, is: 0 }
  - { name: connections, used: redis_connected_clients, limit: redis_config_maxclients }
  - { name: connections, used: redis_connected_clients, limit: redis_max_clients }
# Sources: "Diagnosing latency issues" in the Redis manual, the messages of Redis 7.0, and the output of redis_exporter 1.45.
conditions:
  - id: redis-maxmemory
    title: '* is at maxmemory and refuses writes'
    clientLogs: ['command not allowed when used memory']
    metrics:
      - all:
          - { from: redis_errors_total, where: { err: OOM }, rate: true, above: 0 }
          - { from: redis_memory_max_bytes, above: 0 }
      - all:
          - { from: redis_memory_used_bytes, over: redis_memory_max_bytes, above: 0.999 }
          - { from: redis_instance_info, where: { maxmemory_policy: noeviction }, above: 0 }
      - all:
          - { from: redis_memory_used_bytes, over: redis_memory_max_bytes, above: 0.999 }
          - { from: redis_instance_info, where: { maxmemory_policy: volatile-.* }, above: 0 }
          - { from: redis_db_keys_expiring, below: 1 }
    lasts: 15s
    futile: [restart, memory]
    next: 'Find what grew with redis-cli --bigkeys, or raise maxmemory. Choose an eviction policy only for a cache: it would drop queued tasks.'
  - id: redis-save-failing
    title: '* cannot save to disk'
    logs:
      - 'Failed opening the (temp )?RDB file'
      - 'Write error (while )?saving DB'
      - 'Can.t save in background'
      - '(Error|Short write while) writing to the AOF file'
    clientLogs: ['MISCONF (Redis|Valkey|Errors writing)']
    metrics:
      - all: [{ from: redis_rdb_last_bgsave_status, below: 1 }]
      - all: [{ from: redis_aof_last_write_status, below: 1 }]
    futile: [restart]
    next: 'Check the free space and the permissions of its directory. Do not restart it: what is not saved would be lost.'
  - id: redis-connections-exhausted
    title: '* has no connection left'
    heldByClients: true
    clientLogs: ['max number of clients reached']
    metrics:
      - all: [{ from: redis_rejected_connections_total, rate: true, above: 0.1 }]
    futile: [memory]
    next: Count CLIENT LIST by address, and restart the client that leaks connections, or raise maxclients.
  - id: redis-script-busy
    title: 'A script blocks *'
    clientLogs: ['BUSY \w+ is busy running a script']
    next: Run SCRIPT KILL, which ends the script unless it has written.
  - id: redis-read-only
    title: '* is read-only and refuses writes'
    clientLogs: ['write against a read only (replica|slave)']
    futile: [memory]
    next: If it is a replica, point its clients at the primary. Make it writable only if it is meant to be the primary.
  - id: redis-login-refused
    title: 'Logins or permissions are refused for *'
    clientLogs:
      - 'NOAUTH '
      - 'invalid username-password pair'
      - 'NOPERM '
      - 'called without any password configured'
      - 'AuthenticationError.{1,4}Authentication required'
      - 'Redis is running in protected mode'
    blames: client
    helps: [rollback, restart]
    next: Compare the credentials of the client with the account and its grants. After a rotation, restart the client.
  - id: redis-data-damaged
    title: 'A data file of * is damaged'
    logs:
      - '(Bad file format|Unexpected end of file) reading the append only file'
      - 'Short read or OOM loading DB'
      - 'Wrong (RDB checksum|signature trying to load DB)'
    role: fatal
    futile: [restart]
    next: Copy the file, then repair it with redis-check-aof --fix, which drops what follows the damage, or restore a backup.
  - id: redis-config-invalid
    title: '* cannot start with its configuration'
    logs: ['FATAL CONFIG FILE ERROR', 'Can.t handle RDB format version']
    quote: ['^>>> ']
    role: fatal
    futile: [restart, memory]
    next: Correct the setting that the log names, or undo the last change.
  - id: redis-replication-broken
    title: '* does not replicate from its primary'
    logs: ['Error condition on socket for SYNC', 'Unable to AUTH to (MASTER|PRIMARY)']
    clientLogs: ['Link with MASTER is down']
    metrics:
      - all: [{ from: redis_master_link_up, below: 1 }]
    role: symptom
    lasts: 2m
    next: Check the address and the credentials of the primary. If the log that it needs is gone, seed the replica again.
  - id: redis-cluster-down
    title: '* lacks the nodes that it needs'
    clientLogs: ['CLUSTERDOWN ', 'NOREPLICAS ']
    next: Bring back the missing nodes, and check the network between them.
  - id: redis-wrong-type
    title: '* uses a key as the wrong type'
    clientLogs: ['WRONGTYPE Operation against a key']
    role: symptom
    blames: client
    helps: [rollback]
    futile: [restart, memory]
    next: Two versions or programs share a key. Rename it, or roll back the release.
  - id: redis-unreachable
    title: '* cannot connect to its database'
    clientLogs:
      - 'Error -?\d+ connecting to \S+:\d+\. '
      - 'Unable to connect to Redis'
      - 'ECONNREFUSED \S+:6379\b'
      - ':6379: connect: '
    role: symptom
    blames: client
    helps: [rollback]
    next: Check the host and port in the settings of the client, and that the server listens there.
  - id: redis-loading
    title: '* is still loading its data'
    clientLogs: ['is loading the dataset in memory']
    metrics:
      - all: [{ from: redis_loading_dump_file, above: 0 }]
    lasts: 1m
    futile: [restart]
    next: Wait for it, and give its probes enough time. A restart begins the load again.
  - id: redis-slow-commands
    title: 'Slow commands keep * busy'
    metrics:
      - all: [{ from: redis_commands_duration_seconds_total, where: { cmd: keys|sort|lrem|lrange|smembers|sunion|sinter|hgetall|eval|evalsha }, rate: true, above: 0.5 }]
    role: explanation
    next: Find them with SLOWLOG GET. Replace KEYS and reads of whole collections with SCAN.
  - id: redis-disk-slow
    title: '* waits for its disk'
    logs: ['AOF fsync is taking too long']
    role: explanation
    next: Move its append-only file to a faster or less busy disk.
  - id: redis-output-buffer
    title: '* disconnects clients that read too slowly'
    logs: ['for overcoming of output buffer limits']
    role: symptom
    futile: [restart]
    next: Speed up the subscriber or replica that the log names, or raise client-output-buffer-limit.
commands:
  probes:
    - name: redis-write
      purpose: Writes a key and removes it, as a client does. On a replica it only connects.
      creates: The key homeostat:probe, which expires after a minute at the latest.
      exec:
        - sh
        - -ec
        - >-
          test -z "$REDIS_PASSWORD" || export REDISCLI_AUTH="$REDIS_PASSWORD"; role=$(redis-cli -e role); case $role in master*) redis-cli -e
          set homeostat:probe 1 ex 60; redis-cli -e del homeostat:probe;; esac
      work: requests
  inspections:
    - name: redis-state
      purpose: Shows its role, clients, memory, evictions and whether the last save worked.
      exec:
        - sh
        - -ec
        - >-
          test -z "$REDIS_PASSWORD" || export REDISCLI_AUTH="$REDIS_PASSWORD"; info=$(redis-cli -e info); echo "$info" | tr -d '\r' | grep -E
          '^(role|master_link_status|(connected|blocked)_clients|rejected_connections|(used_|max)memory_human|maxmemory_policy|evicted_keys|loading|(rdb|aof)_last_(bgsave|write)_status):'
  gauges:
    - name: redis-connections
      purpose: Prints the connections in use, and the number at which clients are refused.
      exec:
        - sh
        - -ec
        - >-
          test -z "$REDIS_PASSWORD" || export REDISCLI_AUTH="$REDIS_PASSWORD"; redis-cli -e info clients | tr -d '\r' | sed -nE
          's/^(connected_clients|maxclients)://p'
  repairs:
    # Without -e, redis-cli exits with 0 after an error.
    - name: redis-kill-script
      purpose: Ends a Lua script that blocks all clients. Redis refuses if the script has written anything.
      exec: [sh, -c, 'test -z "$REDIS_PASSWORD" || export REDISCLI_AUTH="$REDIS_PASSWORD"; redis-cli -e script kill']
      advice: unattended
      effects: []
      for: [redis-script-busy]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: maxmemory in a client's log, clientLogs: [recorded/maxmemory.client.log], causes: [redis-maxmemory] }
  - { name: maxmemory in metrics, scrapes: [recorded/maxmemory.prom], causes: [redis-maxmemory] }
  - { name: save-failing in its log, logs: [recorded/save-failing.log], causes: [redis-save-failing] }
  - { name: save-failing in a client's log, clientLogs: [recorded/save-failing.client.log], causes: [redis-save-failing] }
  - { name: save-failing in metrics, scrapes: [recorded/save-failing.prom], causes: [redis-save-failing] }
  - { name: connections-exhausted in a client's log, clientLogs: [recorded/connections-exhausted.client.log], causes: [redis-connections-exhausted] }
  - { name: script-busy in a client's log, clientLogs: [recorded/script-busy.client.log], causes: [redis-script-busy] }
  - { name: read-only in a client's log, clientLogs: [recorded/read-only.client.log], causes: [redis-read-only] }
  - { name: login-refused in a client's log, clientLogs: [recorded/login-refused.client.log], causes: [redis-login-refused] }
  - { name: data-damaged in its log, logs: [recorded/data-damaged.log], causes: [redis-data-damaged] }
  - { name: config-invalid in its log, logs: [recorded/config-invalid.log], causes: [redis-config-invalid] }
  - { name: replication-broken in its log, logs: [recorded/replication-broken.log], causes: [redis-replication-broken] }
  - { name: replication-broken in metrics, scrapes: [recorded/replication-broken.prom], causes: [redis-replication-broken] }
  - { name: wrong-type in a client's log, clientLogs: [recorded/wrong-type.client.log], causes: [redis-wrong-type] }
  - { name: unreachable in a client's log, clientLogs: [recorded/unreachable.client.log], causes: [redis-unreachable] }
  - { name: healthy metrics, scrapes: [recorded/calm.prom, recorded/calm.prom], causes: [] }
  - name: commands are requests, and waiting consumers are not blocked
    scrapes: [healthy-1.prom, healthy-2.prom]
    every: 31s
    expect: { call.rate: 5.097, work.blocked: null }
  - { name: maxmemory runs out without eviction, scrapes: [noeviction.prom], expect: { resource.maxmemory: 6e7, resource.maxmemory.limit: 1e8 } }
  - { name: with eviction it is only a ceiling, scrapes: [allkeys-lru.prom], expect: { resource.maxmemory: null, ceiling.memory.limit: 1e8 } }
  - { name: a volatile policy evicts nothing without TTLs, scrapes: [volatile-no-ttl.prom], expect: { resource.maxmemory: 1e8 }, causes: [redis-maxmemory] }
  - { name: it evicts keys that have one, scrapes: [volatile-ttl.prom], expect: { resource.maxmemory: null }, causes: [] }
  - { name: a replica of Valkey is refused, logs: [valkey-auth.log], causes: [redis-replication-broken] }
