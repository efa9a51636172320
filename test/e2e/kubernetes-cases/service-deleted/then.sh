#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/shipping-rates --timeout=240s
kubectl rollout status deploy/basket --timeout=240s
kubectl exec deploy/basket -- touch /tmp/no-record
sleep 2
kubectl delete service shipping-rates
