version: 1
name: postmortem-mistyped-count
about: "After Amazon S3 of February 2017. An operator scales to two replicas instead of five."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 8m, kind: human-action, target: worker, action: workload.scale, to: 2, by: ivo }
expect:
  causes:
    - { kind: human-action, entity: worker }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: workload.scale, target: worker, to: 1 }
people: [ { after: 2m, answer: approve } ]
