version: 1
description: Node.js with prom-client
recognize:
  images: [node]
  commands: [node, nodejs, npm, yarn, pnpm, pm2-runtime]
  metrics: [nodejs_version_info]
exporter: { name: prom-client, shows: 'event loop lag, open files and requests' }
embedded: true
limits:
  # The process aborts there. Its container may be charged little more, since the pages of the binary are often shared.
  - { resource: memory, kind: cliff, settings: [--max-old-space-size], times: 1048576, plus: 4194304 }
# Sources: "Common system errors" in the Node.js manual, eventLoopLag.js of prom-client, and the source of mysql2.
conditions:
  - id: node-heap-exhausted
    title: '* has run out of heap'
    logs: ['JavaScript heap out of memory']
    helps: [rollback, memory]
    inHeap: true
    next: Take a heap dump to tell a leak from a heap that is too small. A fixed heap size does not grow with the memory limit.
  - id: node-event-loop-blocked
    title: 'The event loop of * is blocked'
    metrics:
      - all: [{ from: nodejs_eventloop_lag_p90_seconds, above: 0.5 }]
    role: explanation
    next: Take a CPU profile, and look for synchronous calls, large JSON or a slow regular expression.
  - id: node-pool-exhausted
    title: 'The connection pool of * is exhausted'
    logs:
      - 'Timeout acquiring a connection'
      - 'SequelizeConnectionAcquireTimeoutError'
      - 'Timed out fetching a new connection from'
      - 'timeout exceeded when trying to connect'
      - 'Queue limit reached\.'
      - 'No connections available\.'
      - 'retrieve (a )?connection from pool'
    role: symptom
    helps: [rollback, restart]
    next: If the database is idle, connections leak, and a restart frees them. Otherwise look for slow queries and locks.
  - id: node-open-files
    title: '* has too many open files'
    logs: ['\bEMFILE\b']
    helps: [rollback, restart]
    futile: [memory]
    next: Look in /proc/PID/fd for what leaks. A restart frees them for a while.
  - id: node-disk-full
    title: '* has no disk space left'
    logs: ['ENOSPC: no space left on device']
    role: symptom
    futile: [restart, memory]
    next: Free space or enlarge the volume, and find what fills it.
  - id: node-module-missing
    title: '* lacks code that it needs'
    logs: ['Cannot find (module|package) \S', 'ERR_REQUIRE_ESM']
    role: explanation
    helps: [rollback]
    futile: [memory]
    next: Roll back the release, and build it again with matching dependencies.
  - id: node-code-error
    title: '* fails with an error in its code'
    logs:
      - 'Cannot (read|set) propert(y|ies) .{0,60}(undefined|null)'
      - 'TypeError: \S+ is not (a function|iterable)'
      - 'ReferenceError: '
      - 'Maximum call stack size exceeded'
      - 'is not valid JSON|in JSON at position'
    role: explanation
    helps: [rollback]
    next: If it began with a release, roll that back. Otherwise find the input that causes it.
  - id: node-pool-closed
    title: '* keeps using a closed connection'
    logs: ['Pool is closed\.', 'Cannot use a pool after calling end']
    role: symptom
    helps: [rollback, restart]
    next: Restart the client. Make it reconnect, and retire connections before the server times them out.
tests:
  - { name: heap-exhausted in its log, logs: [recorded/heap-exhausted.log], causes: [node-heap-exhausted] }
  - { name: open-files in its log, logs: [recorded/open-files.log], causes: [node-open-files] }
  - { name: disk-full in its log, logs: [recorded/disk-full.log], causes: [node-disk-full] }
  - { name: module-missing in its log, logs: [recorded/module-missing.log], causes: [node-module-missing] }
  - { name: code-error in its log, logs: [recorded/code-error.log], causes: [node-code-error] }
