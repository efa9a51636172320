#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/throttler --timeout=240s
kubectl patch configmap rate-rules -p '{"data": {"limits.conf": "rate=50\nburst=2OO\n"}}'
kubectl rollout restart deploy/throttler
