# 7:10: version: 2 is not known here
# 8:7: name: "Unknown Kinds" is not a name
# 10:20: cluster.preset: stream-tiny is not known here
# 11:18: load.pattern: lunar is not known here
# 13:21: faults[0].kind: gremlin is not known here
# 15:22: expect.never[0].action: workload.explode is not known here
version: 2
name: Unknown Kinds
duration: 45m
cluster: { preset: stream-tiny }
load: { pattern: lunar }
faults:
  - { at: 6m, kind: gremlin, target: worker-3 }
expect:
  never: [ { action: workload.explode } ]
