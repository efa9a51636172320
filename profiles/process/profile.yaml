version: 1
description: Any process with a Prometheus client, and the connection pools of Go's database/sql
generic: true
resources:
  - { name: descriptors, used: process_open_fds, limit: process_max_fds }
  - { name: pool, used: go_sql_in_use_connections, limit: go_sql_max_open_connections, part: [db_name] }
