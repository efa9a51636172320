version: 1
description: The Go runtime with client_golang
recognize:
  images: [golang]
  metrics: [go_goroutines]
exporter: { name: client_golang, shows: 'goroutines, connection pools and requests' }
embedded: true
limits:
  # The collector works harder there, which holds back garbage but not a leak.
  - { resource: memory, kind: unknown, settings: [GOMEMLIMIT] }
# Sources: the packages runtime and database/sql, and dbstats_collector.go of client_golang.
conditions:
  - id: go-panic
    title: '* fails with an error in its code'
    logs: ['(panic|PANIC).{0,80}(runtime error: |assignment to entry in nil map|closed channel|interface conversion)', 'fatal error: stack overflow']
    role: explanation
    helps: [rollback]
    next: If it began with a release, roll that back. Otherwise find the input that causes it.
  - id: go-map-race
    title: '* uses a map from several goroutines at once'
    logs: ['fatal error: concurrent map']
    helps: [rollback]
    futile: [memory]
    next: Guard the map in the stack trace with a lock. go test -race finds the writers.
  - id: go-deadlock
    title: '* is deadlocked'
    logs: ['all goroutines are asleep']
    helps: [rollback]
    futile: [memory]
    next: Save a dump of its stacks, which shows what waits for what, and restart it.
  - id: go-heap-exhausted
    title: '* has run out of heap'
    logs: ['fatal error: (runtime: )?out of memory']
    helps: [rollback, memory]
    next: Take a heap dump to tell a leak from a heap that is too small. A fixed heap size does not grow with the memory limit.
  - id: go-pool-exhausted
    title: 'The connection pool of * is exhausted'
    logs: ['redis: connection pool timeout']
    metrics:
      - all: [{ from: go_sql_in_use_connections, over: go_sql_max_open_connections, above: 0.99 }]
        by: [db_name]
    role: explanation
    helps: [rollback, restart]
    next: If the database is idle, connections leak, and a restart frees them. Otherwise look for slow queries and locks.
  - id: go-connection-stale
    title: '* keeps using a closed connection'
    logs: ['sql: (database is closed|connection is already closed)', 'driver: bad connection']
    role: symptom
    helps: [rollback, restart]
    next: Restart the client. Make it reconnect, and retire connections before the server times them out.
  - id: go-open-files
    title: '* has too many open files'
    logs: ['(accept4?|socket|open \S+): too many open files']
    helps: [rollback, restart]
    futile: [memory]
    next: Look in /proc/PID/fd for what leaks. A restart frees them for a while.
  - id: go-disk-full
    title: '* has no disk space left'
    logs: ['(write|open|mkdir|sync) \S+: no space left on device']
    role: symptom
    futile: [restart, memory]
    next: Free space or enlarge the volume, and find what fills it.
  - id: go-threads-exhausted
    title: '* cannot start another thread'
    logs: ['fatal error: (thread exhaustion|newosproc)']
    helps: [rollback]
    next: Look for threads that never end, and check the process limit of the container.
tests:
  - { name: panic in its log, logs: [recorded/panic.log], causes: [go-panic] }
  - { name: map-race in its log, logs: [recorded/map-race.log], causes: [go-map-race] }
  - { name: deadlock in its log, logs: [recorded/deadlock.log], causes: [go-deadlock] }
  - { name: open-files in its log, logs: [recorded/open-files.log], causes: [go-open-files] }
  - { name: disk-full in its log, logs: [recorded/disk-full.log], causes: [go-disk-full] }
