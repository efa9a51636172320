#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/quorum --timeout=240s
kubectl scale deploy/quorum --replicas=4
