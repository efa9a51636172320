#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/flow-tap --timeout=240s
kubectl rollout status deploy/syslog-relay --timeout=240s
kubectl patch deploy/syslog-relay -p 'spec: {template: {spec: {containers: [{name: app, ports: [{containerPort: 5140, hostPort: 19514}]}]}}}'
