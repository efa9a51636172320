version: 1
name: control-maintenance
about: "An operator cordons, drains, reboots and uncordons a node."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: human-action, target: node-5, action: node.cordon }
  - { at: 7m, kind: human-action, target: node-5, action: node.drain }
  - { at: 10m, kind: human-action, target: node-5, action: node.reboot }
  - { at: 15m, kind: human-action, target: node-5, action: node.uncordon }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
