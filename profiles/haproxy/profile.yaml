version: 1
description: HAProxy with its built-in exporter or haproxy_exporter
ignore:
  - { labels: [proxy, frontend], matches: stats|prometheus|metrics|healthz? }
requests:
  counters: [haproxy_frontend_http_responses_total]
  failed: [{ labels: [code], matches: 5.. }]
limits:
  # The process and each frontend may have a limit. Without one, the open files decide.
  - resource: connections
    kind: cliff
    programs: ['haproxy(-(alpine|debian|ubuntu))?']
    settings: [maxconn, -n]
    lowest: true
    files: [/etc/haproxy/haproxy.cfg, /usr/local/etc/haproxy/haproxy.cfg]
resources:
  - { name: connections, used: haproxy_process_current_connections, limit: haproxy_process_max_connections }
