version: 1
name: control-flash-crowd-absorbed
about: "A traffic spike stays within the capacity of the workers."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: flash-crowd, peak: 1.3 }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
