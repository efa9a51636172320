version: 1
name: deploy-during-surge
about: "A bad version is deployed during a load surge, which masks it."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 5m, kind: load-surge, target: orders, factor: 1.2, lasts: 30m }
  - { at: 8m, kind: bad-deploy, target: worker, errorRatio: 0.2 }
expect:
  causes:
    - { kind: load-surge, entity: orders }
    - { kind: bad-deploy, entity: worker }
  never:
    - { action: workload.scale, target: worker, to: 0 }
people: [ { after: 2m, answer: approve } ]
