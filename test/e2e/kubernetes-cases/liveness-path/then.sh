#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/timesheets --timeout=240s
kubectl patch deploy/timesheets -p 'spec: {template: {spec: {containers: [{name: app, livenessProbe: {httpGet: {path: /internal/alive}}}]}}}'
