version: 1
description: TLS certificates, with blackbox_exporter or cert-manager
resources:
  - name: certificate
    role: expiry
    of: { kind: Certificate, labels: [instance] }
    used: { from: probe_ssl_earliest_cert_expiry, times: 1000 }
  - name: certificate
    role: expiry
    of: { kind: Certificate, labels: [namespace, name] }
    used: { from: certmanager_certificate_expiration_timestamp_seconds, times: 1000 }
    limit: { from: certmanager_certificate_renewal_timestamp_seconds, times: 1000 }
  - name: certificate
    role: expiry
    of: { kind: Certificate, labels: [namespace, name] }
    used: { from: certmanager_certificate_expiration_timestamp_seconds, times: 1000 }
