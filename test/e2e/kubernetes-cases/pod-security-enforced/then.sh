#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/kiosk --timeout=240s
kubectl label namespace "$NS" pod-security.kubernetes.io/enforce=restricted
kubectl delete pods -l app=kiosk --wait=false
