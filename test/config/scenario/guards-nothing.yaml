# 12:5: faults[1]: faults[0] injects the same fault on node-1 at the same time
# 14:38: expect.causes[0].entity: hot-key applies to a queue, and node-1 is a node
# 16:38: expect.never[0].target: there is no node node-404
# 17:41: expect.never[1].target: workload.scale acts on a workload, and node-1 is a node
# 18:33: expect.never[2].to: node.drain has no count
version: 1
name: guards-nothing
duration: 10m
cluster: { preset: stream-small }
faults:
  - { at: 1m, kind: node-crash, target: node-1 }
  - { at: 60s, kind: node-crash, target: node-1, lasts: 2m }
expect:
  causes: [ { kind: hot-key, entity: node-1 } ]
  never:
    - { action: node.reboot, target: node-404 }
    - { action: workload.scale, target: node-1, to: 0 }
    - { action: node.drain, to: 0 }
    - { action: node.drain, target: node/node-2 }
