#!/usr/bin/env bash
set -euo pipefail
kubectl rollout status deploy/thumbnails --timeout=240s
kubectl patch deploy/thumbnails -p 'spec: {template: {spec: {containers: [{name: app, securityContext: {readOnlyRootFilesystem: true}}]}}}'
