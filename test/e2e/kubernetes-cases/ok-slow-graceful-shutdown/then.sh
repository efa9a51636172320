#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/livestream --timeout=240s
kubectl set env deploy/livestream DRAIN_SECONDS=2
