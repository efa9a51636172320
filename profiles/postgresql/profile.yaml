version: 1
description: PostgreSQL with postgres_exporter
up: pg_up
metrics:
  # Without the exporter's own session.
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
resources:
  - name: connections
    used: pg_stat_activity_count
    limit:
      - pg_settings_max_connections
      - { from: pg_settings_superuser_reserved_connections, times: -1, optional: true }
tests:
  - { name: nothing waits, scrapes: [healthy.prom], expect: { work.blocked: 0, work.active: 0 } }
  - { name: six sessions wait for a locked table, scrapes: [locked.prom], expect: { work.blocked: 6, work.active: 7 } }
  - name: idle sessions use connections, and reserved ones are not available
    scrapes: [connections.prom]
    expect: { resource.connections: 65, resource.connections.limit: 97 }
