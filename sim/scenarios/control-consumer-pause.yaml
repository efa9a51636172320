version: 1
name: control-consumer-pause
about: "An operator pauses the consumers for twenty seconds."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 10m, kind: human-action, target: queue/orders, action: queue.pause-consumer }
  - { at: 620s, kind: human-action, target: queue/orders, action: queue.resume-consumer }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
