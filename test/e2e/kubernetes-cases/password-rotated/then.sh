#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/points-store --timeout=240s
kubectl rollout status deploy/rewards --timeout=240s
kubectl patch secret points-login -p 'stringData: {password: example-after}'
kubectl rollout restart deploy/points-store
