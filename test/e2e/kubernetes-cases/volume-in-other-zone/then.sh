#!/usr/bin/env bash
set -euo pipefail
# Owned by the namespace, the cluster-scoped object is garbage-collected with it.
uid=$(kubectl get namespace "$NS" -o jsonpath='{.metadata.uid}')
kubectl patch pv "$NS" --type=merge -p "metadata: {ownerReferences: [{apiVersion: v1, kind: Namespace, name: $NS, uid: $uid}]}"
