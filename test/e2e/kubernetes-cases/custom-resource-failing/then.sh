#!/usr/bin/env bash
set -euo pipefail
# Owned by the namespace, the cluster-scoped object is garbage-collected with it.
uid=$(kubectl get namespace "$NS" -o jsonpath='{.metadata.uid}')
kubectl patch crd "buckets.$NS.example.com" --type=merge -p "metadata: {ownerReferences: [{apiVersion: v1, kind: Namespace, name: $NS, uid: $uid}]}"
kubectl wait --for=condition=Established "crd/buckets.$NS.example.com"
kubectl create -f - <<YAML
apiVersion: $NS.example.com/v1
kind: Bucket
metadata: {name: receipts}
spec: {region: eu-mars-1}
status:
  conditions:
  - type: Ready
    status: 'False'
    reason: ProvisioningFailed
    message: region eu-mars-1 is not known to the provider
    lastTransitionTime: '$(date -u +%FT%TZ)'
YAML
