#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/tax-tables --timeout=240s
kubectl rollout status deploy/invoicing --timeout=240s
kubectl set env deploy/invoicing TAX_URL=http://127.0.0.1:8080
