version: 1
description: Cilium's Hubble, with the metric httpV2
# It needs `labelsContext=destination_namespace,destination_workload`, or `destinationContext=workload-name`.
notWork: [hubble_.*]
slis:
  - name: hubble_http_requests_total
    unit: requests
    # The client's node may report the same request again.
    byStatus: [{ from: hubble_http_requests_total, where: { reporter: server } }]
    service: { name: [destination_workload, destination], namespace: [destination_namespace] }
