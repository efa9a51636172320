#!/usr/bin/env bash
set -euo pipefail
kubectl wait sts/shards --for=jsonpath='{.status.readyReplicas}'=2 --timeout=240s
kubectl set env sts/shards COMPACTION=tiered
