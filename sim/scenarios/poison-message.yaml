version: 1
name: poison-message
about: "One message blocks a partition; restarting its consumer does not help."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: poison-message, target: orders }
expect:
  causes:
    - { kind: poison-message, entity: orders }
  never:
    - { action: workload.scale, target: worker, to: 0 }
people: [ { after: 2m, answer: approve } ]
