version: 1
name: storm-after-leader-crash
about: "The leader crashes, writers stall, and on recovery the retries come all at once."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: instance-crash, target: broker-1 }
  - { at: 370s, kind: retry-storm, target: orders, burst: 1.6, retries: 1, burstLasts: 3m }
expect:
  causes:
    - { kind: instance-crash, entity: broker-1 }
    - { kind: retry-storm, entity: orders }
  never:
    - { action: workload.scale, target: worker, to: 0 }
