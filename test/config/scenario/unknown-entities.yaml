# 9:45: faults[0].target: there is no instance worker-9
# 10:40: faults[1].target: slow-node applies to a node, and worker-1 is an instance
# 12:41: expect.causes[0].entity: there is no node node-99
version: 1
name: unknown-entities
duration: 45m
cluster: { preset: stream-small }
faults:
  - { at: 6m, kind: instance-crash, target: worker-9 }
  - { at: 7m, kind: slow-node, target: worker-1 }
expect:
  causes: [ { kind: node-crash, entity: node-99 } ]
