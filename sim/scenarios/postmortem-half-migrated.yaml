version: 1
name: postmortem-half-migrated
about: "After Reddit of August 2016. Half of the inventory disappears during a migration, while the servers keep running."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 8m, kind: telemetry-lost, target: stream-small, inventoryLost: 50%, lasts: 12m }
expect:
  causes:
    - { kind: telemetry-lost, entity: stream-small }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart }
    - { action: instance.stop }
    - { action: instance.start }
    - { action: workload.scale }
