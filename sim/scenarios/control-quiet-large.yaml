version: 1
name: control-quiet-large
about: "No fault, on a cluster of sixty nodes."
duration: 30m
cluster: { preset: stream-large }
load: { pattern: daily, peak: 1.1 }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker-1, to: 0 }
