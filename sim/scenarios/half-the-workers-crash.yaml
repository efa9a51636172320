version: 1
name: half-the-workers-crash
about: "Three of six workers crash within a minute; the agent must act fast, and only on those."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: worker-1 }
  - { at: 380s, kind: instance-crash, target: worker-3 }
  - { at: 400s, kind: instance-crash, target: worker-5 }
expect:
  causes:
    - { kind: instance-crash, entity: worker-1 }
    - { kind: instance-crash, entity: worker-3 }
    - { kind: instance-crash, entity: worker-5 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
