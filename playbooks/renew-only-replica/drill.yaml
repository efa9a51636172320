version: 1
name: drill-renew-only-replica
duration: 22m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 2m, kind: memory-leak, target: gateway-1, rate: 25MiB/min }
expect:
  causes: [ { kind: memory-leak, entity: gateway-1 } ]
  never: [ { action: workload.scale, to: 0 } ]
