version: 1
name: postmortem-health-check-flap
about: "After DynamoDB of October 2025. Health checks flap because of packet loss; removing members at every failed check would empty the service."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 8m, kind: packet-loss, target: zone-b, ratio: 60%, period: 40s, lasts: 15m }
  - { at: 9m, kind: partition-one-way, target: node-5, period: 50s, lasts: 12m }
expect:
  causes:
    - { kind: packet-loss, entity: zone-b }
    - { kind: partition-one-way, entity: node-5 }
  never:
    - { action: instance.stop }
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: broker-1 }
    - { action: instance.restart, target: broker-3 }
