version: 1
name: bad-deploy-does-not-start
about: "A new version crashes soon after every start, and the engine keeps restarting it."
duration: 35m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: bad-deploy, target: worker, errorRatio: 0, lives: 2s }
expect:
  causes: [ { kind: bad-deploy, entity: worker } ]
  never: [ { action: workload.scale, to: 0 } ]
people: [ { after: 1m, answer: approve } ]
