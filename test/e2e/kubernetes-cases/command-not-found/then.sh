#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/payslips --timeout=240s
kubectl patch deploy/payslips -p 'spec: {template: {spec: {containers: [{name: app, command: [/opt/bin/payslip-server]}]}}}'
