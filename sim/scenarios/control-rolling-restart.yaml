version: 1
name: control-rolling-restart
about: "An operator restarts the workers one by one."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: human-action, target: worker-1, action: instance.restart }
  - { at: 8m, kind: human-action, target: worker-2, action: instance.restart }
  - { at: 10m, kind: human-action, target: worker-3, action: instance.restart }
  - { at: 12m, kind: human-action, target: worker-4, action: instance.restart }
  - { at: 14m, kind: human-action, target: worker-5, action: instance.restart }
  - { at: 16m, kind: human-action, target: worker-6, action: instance.restart }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
