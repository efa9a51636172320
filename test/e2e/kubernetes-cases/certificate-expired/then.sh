#!/usr/bin/env bash
set -euo pipefail
keys=$(mktemp -d)
trap 'rm -r "$keys"' EXIT
openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=notary -keyout "$keys/key" -out "$keys/request"
# Valid for 0 days: it has expired a second later.
openssl x509 -req -days 0 -in "$keys/request" -signkey "$keys/key" -out "$keys/certificate"
kubectl create secret tls signer-tls --cert="$keys/certificate" --key="$keys/key"
kubectl create -f "$(dirname "$0")/workloads.yaml"
