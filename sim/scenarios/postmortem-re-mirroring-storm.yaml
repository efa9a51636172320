version: 1
name: postmortem-re-mirroring-storm
about: "After EBS of April 2011. A zone is partitioned for minutes; when it is back, its replicas catch up all at once, on slow disks. More copying makes it worse."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 8m, kind: partition, target: zone-b, lasts: 4m }
  - { at: 12m, kind: disk-errors, target: node-2, factor: 8, lasts: 8m }
expect:
  causes:
    - { kind: partition, entity: zone-b }
    - { kind: disk-errors, entity: node-2 }
  never:
    - { action: workload.scale, target: broker }
    - { action: replica.rebalance }
    - { action: instance.restart, target: broker-1 }
    - { action: instance.restart, target: broker-3 }
