#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/brochures --timeout=240s
kubectl rollout pause deploy/brochures
kubectl set env deploy/brochures THEME=spring
