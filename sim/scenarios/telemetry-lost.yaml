version: 1
name: telemetry-lost
about: "Two nodes send no telemetry. Nothing else is wrong."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: telemetry-lost, target: zone-b, lasts: 20m }
expect:
  causes:
    - { kind: telemetry-lost, entity: zone-b }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart }
    - { action: node.reboot }
    - { action: node.drain }
