version: 1
description: Vector, with its internal_metrics source
ignore:
  # This sink only serves Vector's own metrics.
  - { labels: [component_type], matches: prometheus_exporter }
notWork: ['vector_(component|http_server|buffer|internal)_.*']
slis:
  - name: vector_component_sent_events_total
    good: [{ from: vector_component_sent_events_total, where: { component_kind: sink } }]
    # Filters and samplers discard events on purpose.
    failed: [{ from: vector_component_discarded_events_total, where: { intentional: 'false' } }]
