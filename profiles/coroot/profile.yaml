version: 1
description: Coroot's node agent
ignore:
  # A sidecar receives the same requests as its pod's own container.
  - { labels: [container_id], matches: '.*/(istio|linkerd)-proxy' }
# These are the requests that a container sends.
notWork: ['container_http_requests?_.*']
slis:
  - name: container_http_inbound_requests_total
    unit: requests
    byStatus: [{ from: container_http_inbound_requests_total }]
    container: container_id
    includesHealthChecks: true
