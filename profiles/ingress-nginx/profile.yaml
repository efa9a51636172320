version: 1
description: the ingress-nginx controller
requests:
  counters: [nginx_ingress_controller_requests]
  durations: [nginx_ingress_controller_request_duration_seconds]
  failed: [{ labels: [status], matches: 5.. }]
calls:
  - counters: [nginx_ingress_controller_requests]
    durations: [nginx_ingress_controller_request_duration_seconds]
    failed: [{ labels: [status], matches: 5.. }]
    # The scrape's own `service` and `namespace` push the backend's aside.
    callee: { name: [exported_service, service], namespace: [exported_namespace, namespace] }
