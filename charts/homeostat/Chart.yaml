apiVersion: v2
name: homeostat
description: Finds what is wrong in a cluster, says why, and mends it as far as its policy allows
version: 0.2.0
appVersion: 0.2.0
kubeVersion: '>=1.27.0-0'
