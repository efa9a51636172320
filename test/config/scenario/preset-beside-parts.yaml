# 6:11: cluster.preset: cannot be combined with a full cluster definition
version: 1
name: preset-beside-parts
duration: 2m
cluster:
  preset: stream-small
  sites: [ { id: core, kind: cor } ]
