# 12:30: cluster.sites[0].kind: cor is not known here
# 13:12: cluster.zones[0].site is missing
# 13:24: cluster.zones[0].sight is not a known key
# 14:43: cluster.nodes[0].memory: 8GB is not a size
# 16:3: cluster.quues is not a known key
# 18:11: faults[0].at: 1h is after the end of 45m
# 18:58: faults[0].rate: 20MB/min is not a byte rate
version: 1
name: unreadable-cluster
duration: 45m
cluster:
  sites: [ { id: home, kind: cor } ]
  zones: [ { id: left, sight: home } ]
  nodes: [ { id: n-1, zone: left, memory: 8GB } ]
  workloads: [ { id: reader, role: worker } ]
  quues: []
faults:
  - { at: 1h, kind: memory-leak, target: reader-1, rate: 20MB/min }
