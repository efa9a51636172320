# 10:30: cluster.zones[0].site: there is no site away
# 11:43: cluster.nodes[1].id: nodes[0] is also named n-1
# 13:58: cluster.workloads[0].consumes: there is no queue clicks
# 14:43: cluster.replicaGroups[0].members[0]: there is no instance store-1
version: 1
name: broken-cluster
duration: 10m
cluster:
  sites: [ { id: home, kind: core } ]
  zones: [ { id: left, site: away } ]
  nodes: [ { id: n-1, zone: left }, { id: n-1, zone: left } ]
  workloads:
    - { id: reader, role: worker, replicas: 1, consumes: clicks }
  replicaGroups: [ { id: group, members: [store-1] } ]
