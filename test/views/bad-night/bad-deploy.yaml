version: 1
name: bad-deploy
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 6m, kind: bad-deploy, target: worker }
