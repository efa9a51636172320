version: 1
description: Memcached with memcached_exporter
up: memcached_up
limits:
  - { resource: connections, kind: cliff, programs: &programs [memcached], settings: [--conn-limit, -c, MEMCACHED_MAX_CONNECTIONS], default: 1024 }
  - resource: memory
    kind: cliff
    programs: *programs
    settings: &memory [--memory-limit, -m, MEMCACHED_CACHE_SIZE]
    times: 1048576
    default: 64
    when: { settings: [--disable-evictions, -M], is: .+ }
  - { resource: memory, kind: ceiling, programs: *programs, settings: *memory, times: 1048576, default: 64 }
resources:
  - { name: connections, used: memcached_current_connections, limit: memcached_max_connections }
  - { name: memory, role: ceiling, used: memcached_current_bytes, limit: memcached_limit_bytes }
