apiVersion: v2
name: homeostat
description: Detects, diagnoses and remediates faults in a cluster, within a policy
version: 0.2.0
appVersion: 0.2.0
kubeVersion: '>=1.27.0-0'
