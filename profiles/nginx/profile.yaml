version: 1
description: nginx with nginx-prometheus-exporter
recognize:
  images: ['(.*-)?nginx(-unprivileged)?', openresty]
  commands: [nginx, openresty]
  metrics: [nginx_up]
  logs: ['^\d{4}/\d\d/\d\d [\d:]+ \[\w+\] \d+#\d+: ']
concurrency:
  - { default: 512 }
exporter: { name: nginx-prometheus-exporter, shows: 'the request rate and dropped connections' }
up: nginx_up
requests:
  counters: [nginx_http_requests_total]
  # stub_status has no statuses, but exporters that run inside nginx use the same name with them.
  failed: [{ labels: [status], matches: 5.. }]
metrics:
  # Without the exporter's own request.
  - { name: work.active, from: nginx_connections_writing, minus: 1 }
limits:
  - resource: connections
    kind: cliff
    settings: [worker_connections]
    default: 512
    per: { settings: [worker_processes], default: 1 }
    countsOutgoing: true
    files: [/etc/nginx/nginx.conf, /usr/local/openresty/nginx/conf/nginx.conf, /opt/bitnami/nginx/conf/nginx.conf]
# Sources: the messages of nginx 1.22.
conditions:
  - id: nginx-upstream-unreachable
    title: '* cannot reach its upstream'
    role: symptom
    logs: ['connect\(\) (to \S+ )?failed \((2|11[013]|101): .{0,40}while connecting to upstream', '(no live upstreams|timed out\)) while connecting to upstream']
    next: nginx resolves names only when it loads its configuration. If the upstream has a new address, reload nginx; otherwise check the port in proxy_pass.
    helps: [rollback, restart]
  - id: nginx-upstream-timeout
    title: 'The upstream of * answers too late'
    logs: ['upstream timed out .{0,40}while (reading|sending)']
    role: symptom
    helps: [rollback]
    futile: [restart, memory]
    next: Find what the upstream waits for. Raise proxy_read_timeout only if its requests are meant to take that long.
  - id: nginx-upstream-closes
    title: 'The upstream of * closes connections without an answer'
    logs: ['upstream prematurely closed connection']
    role: symptom
    futile: [restart, memory]
    next: Look for dying workers in the log of the upstream, and keep its keep-alive timeout above that of nginx.
  - id: nginx-upstream-unresolved
    title: '* cannot resolve the name of its upstream'
    logs: ['host not found in upstream', 'could not be resolved \(', 'no resolver defined to resolve']
    role: symptom
    helps: [rollback]
    next: Check the name in proxy_pass, that the service exists, and the resolver directive.
  - id: nginx-upstream-tls
    title: 'TLS between * and its upstream fails'
    logs: ['while SSL handshaking to upstream']
    role: symptom
    helps: [rollback]
    next: Check the scheme in proxy_pass, proxy_ssl_server_name, and the certificate of the upstream.
  - id: nginx-connections-exhausted
    title: '* has no connection left'
    logs: ['worker_connections are not enough', 'failed \(24: ']
    helps: [rollback]
    futile: [memory]
    next: Raise worker_connections and worker_rlimit_nofile. A proxied request takes two connections.
  - id: nginx-header-too-large
    title: 'Response headers exceed the buffer of *'
    logs: ['upstream sent too big header']
    role: symptom
    helps: [rollback]
    futile: [restart, memory]
    next: Raise proxy_buffer_size, or shrink the cookies.
  - id: nginx-body-too-large
    title: '* refuses large request bodies'
    logs: ['client intended to send too large']
    role: explanation
    helps: [rollback]
    next: Raise client_max_body_size, if these requests are wanted.
  - id: nginx-rate-limited
    title: '* limits the rate of requests'
    logs: ['limiting (requests, excess|connections by zone)']
    role: explanation
    next: Check the rate and the key of the zone. Behind a load balancer, all clients may share one address.
  - id: nginx-config-invalid
    title: '* cannot start with its configuration'
    logs: ['\[emerg\] .{0,120}(unknown directive|unexpected |invalid |directive is |duplicate |cannot load certificate)']
    role: fatal
    helps: [rollback]
    futile: [restart, memory]
    next: Correct the setting that the log names, or undo the last change.
  - id: nginx-files-unwritable
    title: '* cannot write its files'
    logs: ['\[(crit|emerg)\] .{0,40}(open|mkdir|pwritev?)\(\) \S+ failed \((13|28|30): ']
    role: fatal
    helps: [rollback]
    futile: [memory]
    next: Check the owner, the mount and the free space of the folder that the log names.
  - id: nginx-ports-exhausted
    title: '* has no local port left for its upstream'
    logs: ['failed \(99: .{0,40}while connecting to upstream']
    role: symptom
    futile: [memory]
    next: Reuse connections with keepalive in the upstream block. If the address is IPv6, check that the host has IPv6.
  - id: nginx-redirect-cycle
    title: '* redirects requests in a cycle'
    logs: ['rewrite or internal redirection cycle']
    role: symptom
    helps: [rollback]
    futile: [restart, memory]
    next: Check try_files and rewrite, and that the fallback file exists.
commands:
  inspections:
    - name: nginx-configuration
      purpose: Shows whether the configuration on disk would load, with its limits and timeouts.
      exec:
        - sh
        - -ec
        - >-
          conf=$(tr '\0' ' ' </proc/1/cmdline | sed -nE 's/.*nginx.* -c ([^ ]+).*/\1/p'); nginx -T ${conf:+-c "$conf"} 2>&1 | grep -E
          '^nginx:|^\s*(client_max_body_size|worker_(processes|connections)|limit_(req|conn)|proxy_[a-z]+_timeout) ' | head -30
  gauges:
    - name: nginx-connections
      purpose: Prints the open connections to clients and upstreams, and the number that all workers together can hold.
      exec:
        - sh
        - -ec
        - >-
          conf=$(tr '\0' ' ' </proc/1/cmdline | sed -nE 's/.*nginx.* -c ([^ ]+).*/\1/p'); each=$(nginx -T ${conf:+-c "$conf"} 2>/dev/null |
          sed -nE 's/^[^#]*worker_connections +([0-9]+).*/\1/p'); workers=$(grep -als '^nginx: worker' /proc/[0-9]*/cmdline | wc -l); echo
          "$(cat /proc/net/tcp* | grep -c ' 01 ' || true) $((workers * ${each:-512}))"
  repairs:
    - name: reload-nginx
      purpose: Reloads the configuration, so that the names of upstreams are resolved again. It also applies any edit that is on disk.
      signal: SIGHUP
      advice: unattended
      effects: []
      for: [nginx-upstream-unreachable]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: upstream-timeout in its log, logs: [recorded/upstream-timeout.log], causes: [nginx-upstream-timeout] }
  - { name: upstream-closes in its log, logs: [recorded/upstream-closes.log], causes: [nginx-upstream-closes] }
  - { name: connections-exhausted in its log, logs: [recorded/connections-exhausted.log], causes: [nginx-connections-exhausted] }
  - { name: header-too-large in its log, logs: [recorded/header-too-large.log], causes: [nginx-header-too-large] }
  - { name: body-too-large in its log, logs: [recorded/body-too-large.log], causes: [nginx-body-too-large] }
  - { name: rate-limited in its log, logs: [recorded/rate-limited.log], causes: [nginx-rate-limited] }
  - { name: config-invalid in its log, logs: [recorded/config-invalid.log], causes: [nginx-config-invalid] }
  - { name: a refused upstream, logs: [recorded/upstream-unreachable.log], causes: [nginx-upstream-unreachable] }
  - name: stub_status gives a rate, but no error ratio
    scrapes: [healthy-1.prom, healthy-2.prom]
    every: 31s
    expect: { call.rate: 1.613, call.failures: null, work.active: 0 }
