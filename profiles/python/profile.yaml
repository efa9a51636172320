version: 1
description: Python, Gunicorn and SQLAlchemy
recognize:
  images: [python]
  commands: ['python[\d.]*', gunicorn, uvicorn, uwsgi, celery]
  metrics: [python_info]
concurrency:
  - { command: gunicorn, settings: [--workers, -w, WEB_CONCURRENCY], default: 1 }
  - { command: gunicorn, settings: [--threads, --worker-connections], default: 1 }
  - { command: uwsgi, settings: [--processes, --workers, -p, UWSGI_PROCESSES], default: 1 }
  - { command: uwsgi, settings: [--threads, UWSGI_THREADS], default: 1 }
exporter: { name: prometheus_client, shows: 'open files and requests' }
embedded: true
limits:
  - resource: connections
    kind: cliff
    programs: [gunicorn]
    settings: [--worker-connections]
    per: { settings: [--workers, -w, WEB_CONCURRENCY], default: 1 }
  - resource: connections
    kind: cliff
    settings: [--limit-concurrency, UVICORN_LIMIT_CONCURRENCY]
    per: { settings: [--workers, WEB_CONCURRENCY], default: 1 }
  # A worker is replaced there.
  - resource: memory
    kind: ceiling
    programs: [uwsgi]
    settings: [--reload-on-rss, UWSGI_RELOAD_ON_RSS]
    times: 1048576
    per: { settings: [--processes, --workers, -p, UWSGI_PROCESSES], default: 1 }
# Sources: the Gunicorn FAQ, and "Error Messages" in the SQLAlchemy manual.
conditions:
  - id: python-worker-timeout
    title: 'Workers of * time out'
    logs: ['WORKER TIMEOUT \(pid', 'HARAKIRI ON WORKER']
    role: symptom
    helps: [rollback]
    next: Find the call that hangs, and give it a timeout of its own.
  - id: python-out-of-memory
    title: 'Worker processes of * are killed'
    logs: ['was sent SIGKILL! Perhaps out of memory']
    role: symptom
    helps: [rollback, memory]
    next: This is usually the memory limit. Raise it, or run fewer processes.
  - id: python-pool-exhausted
    title: 'The connection pool of * is exhausted'
    logs: ['QueuePool limit of size \d+ overflow', 'PoolError.{1,40}pool exhausted', 'psycopg_pool\.PoolTimeout']
    role: symptom
    helps: [rollback, restart]
    next: If the database is idle, connections leak, and a restart frees them. Otherwise look for slow queries and locks.
  - id: python-transaction-aborted
    title: '* keeps using a failed transaction'
    logs: ['PendingRollbackError', 'reconnect until invalid transaction is rolled back']
    role: symptom
    helps: [rollback, restart]
    next: Restart the client, and make it roll back after an error.
  - id: python-open-files
    title: '* has too many open files'
    logs: ['\[Errno 24\] ']
    helps: [rollback, restart]
    futile: [memory]
    next: Look in /proc/PID/fd for what leaks. A restart frees them for a while.
  - id: python-disk-full
    title: '* has no disk space left'
    logs: ['\[Errno 28\] No space left']
    role: symptom
    futile: [restart, memory]
    next: Free space or enlarge the volume, and find what fills it.
  - id: python-module-missing
    title: '* lacks code that it needs'
    logs: ['\b(ModuleNotFoundError|ImportError)[:(]']
    role: explanation
    helps: [rollback]
    futile: [memory]
    next: Roll back the release, and build it again with matching dependencies.
  - id: python-code-error
    title: '* fails with an error in its code'
    logs:
      - '\b(AttributeError|NameError|KeyError|IndexError|UnboundLocalError|ZeroDivisionError|RecursionError|JSONDecodeError)[:(]'
      - 'TypeError.{1,120}(positional argument|keyword argument|NoneType|unsupported operand)'
    role: explanation
    helps: [rollback]
    next: If it began with a release, roll that back. Otherwise find the input that causes it.
  - id: python-threads-exhausted
    title: '* cannot start another thread'
    logs: ['RuntimeError.{1,4}can.{1,2}t start new thread']
    helps: [rollback, restart]
    next: Look for threads that never end, and check the process limit of the container.
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: worker-timeout in its log, logs: [recorded/worker-timeout.log], causes: [python-worker-timeout] }
  - { name: out-of-memory in its log, logs: [recorded/out-of-memory.log], causes: [python-out-of-memory] }
  - { name: pool-exhausted in its log, logs: [recorded/pool-exhausted.log], causes: [python-pool-exhausted] }
  - { name: open-files in its log, logs: [recorded/open-files.log], causes: [python-open-files] }
  - { name: disk-full in its log, logs: [recorded/disk-full.log], causes: [python-disk-full] }
  - { name: module-missing in its log, logs: [recorded/module-missing.log], causes: [python-module-missing] }
  - { name: code-error in its log, logs: [recorded/code-error.log], causes: [python-code-error] }
