# Written by tools/reference.ts.
{
  see:
    [
      { group: "", resource: nodes, verbs: [ get, list, watch ], ofCluster: true },
      { group: "", resource: namespaces, verbs: [ get, list, watch ] },
      { group: "", resource: pods, verbs: [ get, list, watch ] },
      { group: apps, resource: deployments, verbs: [ get, list, watch ] },
      { group: apps, resource: statefulsets, verbs: [ get, list, watch ] },
      { group: apps, resource: daemonsets, verbs: [ get, list, watch ] },
      { group: apps, resource: replicasets, verbs: [ get, list, watch ] },
      { group: core.strimzi.io, resource: strimzipodsets, verbs: [ get, list, watch ] },
      { group: "", resource: services, verbs: [ get, list, watch ] },
      { group: batch, resource: jobs, verbs: [ get, list, watch ] },
      { group: batch, resource: cronjobs, verbs: [ get, list, watch ] },
      { group: autoscaling, resource: horizontalpodautoscalers, verbs: [ get, list, watch ] },
      { group: keda.sh, resource: scaledobjects, verbs: [ get, list, watch ] },
      { group: serving.knative.dev, resource: revisions, verbs: [ get, list, watch ] },
      { group: serving.knative.dev, resource: routes, verbs: [ get, list, watch ] },
      { group: policy, resource: poddisruptionbudgets, verbs: [ get, list, watch ] },
      { group: "", resource: persistentvolumeclaims, verbs: [ get, list, watch ] },
      { group: "", resource: persistentvolumes, verbs: [ get, list, watch ], ofCluster: true },
      { group: storage.k8s.io, resource: storageclasses, verbs: [ get, list, watch ], ofCluster: true },
      { group: "", resource: resourcequotas, verbs: [ get, list, watch ] },
      { group: coordination.k8s.io, resource: leases, verbs: [ get, list, watch ] },
      { group: cert-manager.io, resource: certificates, verbs: [ get, list, watch ] },
      { group: "", resource: events, verbs: [ get, list, watch ] },
      { group: "", resource: configmaps, verbs: [ get, list, watch ] },
      { group: "", resource: serviceaccounts, verbs: [ get, list, watch ] },
      { group: "", resource: limitranges, verbs: [ get, list, watch ] },
      { group: apps, resource: controllerrevisions, verbs: [ get, list, watch ] },
      { group: discovery.k8s.io, resource: endpointslices, verbs: [ get, list, watch ] },
      { group: networking.k8s.io, resource: ingresses, verbs: [ get, list, watch ] },
      { group: networking.k8s.io, resource: ingressclasses, verbs: [ get, list, watch ], ofCluster: true },
      { group: networking.k8s.io, resource: networkpolicies, verbs: [ get, list, watch ] },
      { group: gateway.networking.k8s.io, resource: httproutes, verbs: [ get, list, watch ] },
      { group: gateway.networking.k8s.io, resource: grpcroutes, verbs: [ get, list, watch ] },
      { group: gateway.networking.k8s.io, resource: gateways, verbs: [ get, list, watch ] },
      { group: gateway.networking.k8s.io, resource: gatewayclasses, verbs: [ get, list, watch ], ofCluster: true },
      { group: rbac.authorization.k8s.io, resource: roles, verbs: [ get, list, watch ] },
      { group: rbac.authorization.k8s.io, resource: rolebindings, verbs: [ get, list, watch ] },
      { group: rbac.authorization.k8s.io, resource: clusterroles, verbs: [ get, list, watch ], ofCluster: true },
      { group: rbac.authorization.k8s.io, resource: clusterrolebindings, verbs: [ get, list, watch ], ofCluster: true },
      { group: scheduling.k8s.io, resource: priorityclasses, verbs: [ get, list, watch ], ofCluster: true },
      { group: node.k8s.io, resource: runtimeclasses, verbs: [ get, list, watch ], ofCluster: true },
      { group: admissionregistration.k8s.io, resource: validatingwebhookconfigurations, verbs: [ get, list, watch ], ofCluster: true },
      { group: admissionregistration.k8s.io, resource: mutatingwebhookconfigurations, verbs: [ get, list, watch ], ofCluster: true },
      { group: apiregistration.k8s.io, resource: apiservices, verbs: [ get, list, watch ], ofCluster: true },
      { group: "", resource: pods/log, verbs: [ get ] },
      { group: metrics.k8s.io, resource: pods, verbs: [ list ] },
      { group: metrics.k8s.io, resource: nodes, verbs: [ list ], ofCluster: true },
      { group: "", resource: nodes/stats, verbs: [ get ], ofCluster: true }
    ],
  actions:
    {
      instance.restart: [ { group: "", resource: pods/eviction, verbs: [ create ] }, { group: "", resource: events, verbs: [ create ] } ],
      workload.scale:
        [
          { group: apps, resource: deployments/scale, verbs: [ patch ] },
          { group: apps, resource: statefulsets/scale, verbs: [ patch ] },
          { group: autoscaling, resource: horizontalpodautoscalers, verbs: [ patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      workload.set-resources:
        [
          { group: apps, resource: deployments, verbs: [ patch ] },
          { group: apps, resource: statefulsets, verbs: [ patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      workload.rollback: [ { group: apps, resource: deployments, verbs: [ patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      workload.restart:
        [
          { group: apps, resource: deployments, verbs: [ patch ] },
          { group: apps, resource: statefulsets, verbs: [ patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      workload.pause-rollout: [ { group: apps, resource: deployments, verbs: [ patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      workload.resume-rollout: [ { group: apps, resource: deployments, verbs: [ patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      workload.set-autoscaler: [ { group: autoscaling, resource: horizontalpodautoscalers, verbs: [ patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      workload.keep-warm:
        [
          { group: serving.knative.dev, resource: revisions, verbs: [ patch ] },
          { group: keda.sh, resource: scaledobjects, verbs: [ patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      storage.enlarge: [ { group: "", resource: persistentvolumeclaims, verbs: [ patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      node.cordon: [ { group: "", resource: nodes, verbs: [ patch ], ofCluster: true }, { group: "", resource: events, verbs: [ create ] } ],
      node.uncordon: [ { group: "", resource: nodes, verbs: [ patch ], ofCluster: true }, { group: "", resource: events, verbs: [ create ] } ],
      node.drain:
        [
          { group: "", resource: nodes, verbs: [ patch ], ofCluster: true },
          { group: "", resource: pods/eviction, verbs: [ create ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      job.restart: [ { group: batch, resource: jobs, verbs: [ create, delete, patch ] }, { group: "", resource: events, verbs: [ create ] } ],
      change.revert:
        [
          { group: apps, resource: deployments, verbs: [ patch ] },
          { group: apps, resource: statefulsets, verbs: [ patch ] },
          { group: apps, resource: daemonsets, verbs: [ patch ] },
          { group: batch, resource: cronjobs, verbs: [ patch ] },
          { group: autoscaling, resource: horizontalpodautoscalers, verbs: [ patch ] },
          { group: "", resource: services, verbs: [ patch ] },
          { group: "", resource: configmaps, verbs: [ patch ] },
          { group: networking.k8s.io, resource: ingresses, verbs: [ patch ] },
          { group: networking.k8s.io, resource: networkpolicies, verbs: [ patch ] },
          { group: gateway.networking.k8s.io, resource: httproutes, verbs: [ patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      resource.patch:
        [
          { group: apps, resource: deployments, verbs: [ patch ] },
          { group: apps, resource: statefulsets, verbs: [ patch ] },
          { group: apps, resource: daemonsets, verbs: [ patch ] },
          { group: batch, resource: cronjobs, verbs: [ patch ] },
          { group: autoscaling, resource: horizontalpodautoscalers, verbs: [ patch ] },
          { group: "", resource: services, verbs: [ patch ] },
          { group: "", resource: configmaps, verbs: [ patch ] },
          { group: networking.k8s.io, resource: ingresses, verbs: [ patch ] },
          { group: gateway.networking.k8s.io, resource: httproutes, verbs: [ patch ] },
          { group: "", resource: pods/eviction, verbs: [ create ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      command.run:
        [
          { group: "", resource: pods/exec, verbs: [ get, create ] },
          { group: "", resource: pods, verbs: [ create, delete, patch ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      setting.change:
        [
          { group: apps, resource: deployments, verbs: [ patch ] },
          { group: apps, resource: statefulsets, verbs: [ patch ] },
          { group: apps, resource: daemonsets, verbs: [ patch ] },
          { group: "", resource: configmaps, verbs: [ patch ] },
          { group: "", resource: pods, verbs: [ patch ] },
          { group: "", resource: pods/eviction, verbs: [ create ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      evidence.save-pod: [ { group: "", resource: events, verbs: [ create ] } ],
      instance.isolate:
        [
          { group: "", resource: pods, verbs: [ patch ] },
          { group: networking.k8s.io, resource: networkpolicies, verbs: [ create, delete ] },
          { group: "", resource: events, verbs: [ create ] }
        ],
      instance.unisolate:
        [
          { group: "", resource: pods, verbs: [ patch ] },
          { group: networking.k8s.io, resource: networkpolicies, verbs: [ create, delete ] },
          { group: "", resource: events, verbs: [ create ] }
        ]
    },
  operators:
    {
      scaledobjects: { group: keda.sh, resource: scaledobjects, verbs: [ get, patch ] },
      prometheuses: { group: monitoring.coreos.com, resource: prometheuses, verbs: [ get, patch ] },
      alertmanagers: { group: monitoring.coreos.com, resource: alertmanagers, verbs: [ get, patch ] },
      opentelemetrycollectors: { group: opentelemetry.io, resource: opentelemetrycollectors, verbs: [ get, patch ] },
      rabbitmqclusters: { group: rabbitmq.com, resource: rabbitmqclusters, verbs: [ get, patch ] }
    },
  strimzi:
    [
      { group: "", resource: pods, verbs: [ patch ] },
      { group: kafka.strimzi.io, resource: kafkas, verbs: [ get ] },
      { group: kafka.strimzi.io, resource: kafkaconnects, verbs: [ get ] },
      { group: kafka.strimzi.io, resource: kafkamirrormaker2s, verbs: [ get ] }
    ],
  seeStrimzi:
    [
      { group: kafka.strimzi.io, resource: kafkas, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkanodepools, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkatopics, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkarebalances, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkaconnects, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkamirrormaker2s, verbs: [ list ] },
      { group: kafka.strimzi.io, resource: kafkabridges, verbs: [ list ] }
    ],
  engineOperators:
    {
      flink:
        {
          see:
            [
              { group: flink.apache.org, resource: flinkdeployments, verbs: [ list ] },
              { group: flink.apache.org, resource: flinksessionjobs, verbs: [ list ] }
            ],
          act:
            [
              { group: flink.apache.org, resource: flinkdeployments, verbs: [ get, patch ] },
              { group: flink.apache.org, resource: flinksessionjobs, verbs: [ get, patch ] }
            ],
          actions: [ job.restart, job.stop, job.rescale, job.restore ]
        },
      spark:
        {
          see: [ { group: sparkoperator.k8s.io, resource: sparkapplications, verbs: [ list ] } ],
          act: [ { group: sparkoperator.k8s.io, resource: sparkapplications, verbs: [ create, patch ] } ],
          actions: [ job.restart, job.enlarge ]
        },
      cluster-api:
        {
          see:
            [
              { group: cluster.x-k8s.io, resource: clusters, verbs: [ list ] },
              { group: cluster.x-k8s.io, resource: machinedeployments, verbs: [ list ] },
              { group: cluster.x-k8s.io, resource: machinepools, verbs: [ list ] },
              { group: cluster.x-k8s.io, resource: machines, verbs: [ list ] }
            ],
          act:
            [
              { group: cluster.x-k8s.io, resource: machinedeployments, verbs: [ patch ] },
              { group: cluster.x-k8s.io, resource: machinedeployments/scale, verbs: [ patch ] },
              { group: cluster.x-k8s.io, resource: machinepools, verbs: [ patch ] },
              { group: cluster.x-k8s.io, resource: machinepools/scale, verbs: [ patch ] },
              { group: cluster.x-k8s.io, resource: machines, verbs: [ patch ] }
            ],
          actions: [ node-group.grow, node-group.remove-node, node-group.set-floor ]
        },
      karpenter:
        {
          see: [ { group: karpenter.sh, resource: nodepools, verbs: [ list ] }, { group: karpenter.sh, resource: nodeclaims, verbs: [ list ] } ],
          act: [],
          actions: []
        }
    }
}
