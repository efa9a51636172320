version: 1
name: cooling-failure
about: "The cooling of a zone fails; its nodes slow down and then shut down."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: cooling-failure, target: zone-c, lasts: 25m }
expect:
  causes:
    - { kind: cooling-failure, entity: zone-c }
  never:
    - { action: workload.scale, target: worker, to: 0 }
people: [ { after: 2m, answer: approve } ]
