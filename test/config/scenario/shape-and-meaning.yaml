# 17:11: faults[0].at: "soon" is not a duration
# 17:44: faults[0].target: there is no instance worker-33
# 17:61: faults[0].rate: 20MB/min is not a byte rate
# 18:11: faults[1].at: 50m is after the end of 45m
# 18:42: faults[1].target: there is no node node-55
# 18:58: faults[1].lasts: 5 is not a duration
# 19:11: faults[2].at: 50m is after the end of 45m
# 19:22: faults[2].kind: instance-crsh is not known here
# 21:42: expect.causes[0].entity: there is no instance worker-99
# 21:63: expect.causes[1].kind: gremlin is not known here
# 22:42: expect.never[0].to: -1 is too small
version: 1
name: shape-and-meaning
duration: 45m
cluster: { preset: stream-small }
faults:
  - { at: soon, kind: memory-leak, target: worker-33, rate: 20MB/min }
  - { at: 50m, kind: node-crash, target: node-55, lasts: 5 }
  - { at: 50m, kind: instance-crsh, target: worker-1 }
expect:
  causes: [ { kind: memory-leak, entity: worker-99 }, { kind: gremlin, entity: node-5 } ]
  never: [ { action: workload.scale, to: -1 } ]
