version: 1
name: control-person-scales
about: "An operator adds two workers before a busy hour and removes them afterwards."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 8m, kind: human-action, target: worker, action: workload.scale, to: 8 }
  - { at: 30m, kind: human-action, target: worker, action: workload.scale, to: 6 }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
