apiVersion: v2
name: homeostat
description: An AIOps agent that finds, explains and repairs faults in clusters and data pipelines, within a policy that you write
version: 0.7.0
appVersion: 0.7.0
kubeVersion: '>=1.27.0-0'
