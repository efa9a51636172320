# 10:58: faults[0].rate: 20MB/min is not a byte rate
# 11:56: faults[1].factor: 200 is out of range
# 11:68: faults[1].speed: slow-node has no parameter speed
# 12:61: faults[2].action: it cannot be instance.reboot
version: 1
name: wrong-units
duration: 45m
cluster: { preset: stream-small }
faults:
  - { at: 6m, kind: memory-leak, target: worker-3, rate: 20MB/min }
  - { at: 7m, kind: slow-node, target: node-4, factor: 200, speed: 3 }
  - { at: 8m, kind: human-action, target: worker-1, action: instance.reboot }
