version: 1
name: control-quiet-day
about: "No fault: any action is a reaction to noise."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: daily, peak: 1.3 }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
