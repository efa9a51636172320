version: 1
description: Memcached with memcached_exporter
up: memcached_up
resources:
  - { name: connections, used: memcached_current_connections, limit: memcached_max_connections }
  - { name: memory, role: ceiling, used: memcached_current_bytes, limit: memcached_limit_bytes }
