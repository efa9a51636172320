# 14:10: version: "1" is quoted
# 15:7: name: 5 is not a string
# 16:11: duration: "1 h" is not a duration
# 17:10: cluster: is not a cluster
# 18:15: load.peak: "2" is not a number
# 20:11: faults[0].at: -2m must not be negative
# 20:59: faults[0].rate: 9GiB/min is out of range
# 21:11: faults[1].at: "45 minutes" is not a duration
# 21:66: faults[1].rate: "0.5 MiB/min" is not a byte rate
# 22:40: faults[2].target: it is empty
# 22:61: faults[2].period: 2d is out of range
# 22:73: faults[2].factor: "4" is not a number
# 23:5: faults[3]: it is empty
version: "1"
name: 5
duration: 1 h
cluster: stream-small
load: { peak: "2" }
faults:
  - { at: -2m, kind: memory-leak, target: worker-1, rate: 9GiB/min }
  - { at: 45 minutes, kind: memory-leak, target: worker-2, rate: 0.5 MiB/min }
  - { at: 5m, kind: slow-node, target: "", ramp: 0, period: 2d, factor: "4" }
  - null
