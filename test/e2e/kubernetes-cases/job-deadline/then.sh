#!/usr/bin/env bash
set -euo pipefail
kubectl patch job reindex -p 'spec: {suspend: false}'
