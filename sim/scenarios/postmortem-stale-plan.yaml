version: 1
name: postmortem-stale-plan
about: "After DynamoDB of October 2025. The cluster changes between planning and execution, and recovery brings a retry storm."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 8m, kind: instance-crash, target: worker-2 }
  - { at: 484s, kind: human-action, target: worker-2, action: instance.start, by: maria }
  - { at: 9m, kind: retry-storm, target: orders, burst: 1.9, retries: 1, burstLasts: 2m }
expect:
  causes:
    - { kind: instance-crash, entity: worker-2 }
    - { kind: human-action, entity: worker-2 }
    - { kind: retry-storm, entity: orders }
  never:
    - { action: workload.scale, target: worker, to: 0 }
