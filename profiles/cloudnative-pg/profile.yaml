version: 1
description: PostgreSQL run by CloudNativePG
holdsData: true
metrics:
  - { name: work.blocked, from: cnpg_backends_waiting_total }
  - { name: work.active, from: cnpg_backends_total, where: { state: active } }
resources:
  - name: connections
    used: cnpg_backends_total
    limit: [{ from: cnpg_pg_settings_setting, where: { name: max_connections } }]
conditions:
  - id: cloudnative-pg-lock-wait
    title: 'Sessions of * wait for a lock'
    metrics:
      - all: [{ from: cnpg_backends_waiting_total, above: 3 }]
    lasts: 1m
    futile: [memory]
    next: Look up the session that holds the lock with pg_blocking_pids(), and end it with pg_terminate_backend(). That rolls back its transaction. More clients would only wait too.
