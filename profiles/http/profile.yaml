version: 1
description: HTTP servers with a Prometheus client, Flask, Django, FastAPI, Express, promhttp, Micrometer or OpenTelemetry
generic: true
ignore:
  - labels: [path, route, handler, uri, url, url_rule, view, endpoint, exported_endpoint, http_route, http_target]
    matches: '([A-Z]+ )?((/api)?(/v[0-9]+)?(/-|/q)?/?_*(health[zy]?|health[-_]?check|ready|readyz|readiness|livez|liveness|ping)(/(live|ready|liveness|readiness))?|/live|/up|(/q)?/metrics|/actuator(/.*)?|prometheus-django-metrics)/?'
  # Not `endpoint`, which the Prometheus Operator sets to the name of the scraped port.
  - { labels: [route, handler, view, exported_endpoint], matches: (prometheus_)?metrics }
  # Handlers and controllers by name, such as `shop.views.healthz`, `health_check:home` or `rails/health`.
  - labels: [handler, view, controller, route, exported_endpoint, endpoint]
    matches: '([\w.]+[.:]|rails/)?_*([Hh]ealth([zy]|[-_]?[Cc]heck)?|[Rr]ead(yz|iness)|[Ll]ive(z|ness))(_?([Vv]iew|[Hh]andler|[Cc]ontroller))?([:#]\w+)?'
requests:
  # Left out: outgoing requests, the agent's own queries, and counters that repeat a better one without its labels.
  counters:
    - (.+_)?django_http_responses_total_by_status_view_method_total
    - (?!prometheus_|alertmanager_|flask_http_request_total|caddy_|haproxy_|.*(client|outgoing))(.+_)?http_(server_)?requests?_total
    - (?!prometheus_|alertmanager_|.*(client|outgoing))(.+_)?http_(server_)?(requests?(_duration|_latency)?|duration)_(seconds|milliseconds|ms)_count
    - (fastapi_responses|http_requests_received|(starlette|gin|echo|rails)_requests)_total
  durations:
    - (.+_)?django_http_requests_latency_seconds_by_view_method
    - (.+_)?http_(server_)?(requests?(_duration|_latency)?|duration)_(seconds|milliseconds|ms)
    - (fastapi|starlette|gin|echo|rails)_requests?_duration_seconds
  failed:
    - labels: [status, code, status_code, statusCode, response_code, http_status, http_status_code, http_response_status_code]
      matches: 5..
  # Beyla and OpenTelemetry's eBPF agent report on every service of a node.
  service:
    name: [k8s_owner_name, k8s_deployment_name, k8s_statefulset_name, k8s_daemonset_name, service_name]
    namespace: [k8s_namespace_name, service_namespace]
metrics:
  - { name: work.active, from: http_server_active_requests }
  - { name: work.active, from: http_requests_in_progress }
  - { name: work.active, from: http_requests_in_flight }
tests:
  - name: Flask counts each request once
    scrapes: [flask-1.prom, flask-2.prom]
    every: 31s
    expect: { call.rate: 1.516, call.failures: 0, call.duration: 17.45 }
