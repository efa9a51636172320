# observe, propose, guarded or autonomous. The service account gets only the RBAC permissions that the rules of this mode need.
# Default: the mode of `policy.extends`, or else observe.
mode: ''

# Watch only these namespaces, with a Role in each and no ClusterRole. Nodes and PersistentVolumes are then not monitored.
namespaces: []
# Where it gets write permissions: a list such as [shop], or `all` for all that it watches, which comes close to cluster-admin. With a list,
# it still reads all that it watches, but cannot change nodes; `undoNamespaces` and `execNamespaces` must then be among them.
# Default: the namespaces in `namespaces`, or else those in `undoNamespaces` and `execNamespaces`.
writeNamespaces: null

# The image that you built with `npm run image` and pushed to your registry.
image: homeostat:0.7.0
imagePullSecrets: []
# Shadow mode: a new version that runs beside the current one and takes no action; `homeostat shadow` lists the decisions that differ.
shadowImage: ''

# As in policy.yaml. Without `extends` or `rules`, the defaults in rules.yaml for the mode apply, and `autonomous` also sets `genericMitigations`.
policy:
  # extends: ask@2                        # observe@2, ask@2, guarded@2, autonomous@1 or autonomous@2 (docs/reference/rules/presets.md)
  timezone: UTC
  people:
    oncall: { users: ['token:local'] }    # anyone who may `kubectl exec` into the agent's pod
  # approval: { ownRequest: true }        # without it, the only approver cannot approve their own `change undo`
  limits:
    # Unless you set `extends`, `omitDefaultLimits` or `targetsAtOnce`, the chart adds these limits:
    #   targetsAtOnce: 3
    #   scope: namespace                           unless you set `scope` or `oneFailureDomainAtATime`
    #   recovery: { setAside: [targetsAtOnce] }    unless you set `recovery`
    #   changeBudget: { perTarget: 2 per 30m }     in mode `autonomous` with the chart's rules, unless you set it or `recovery`;
    #                                              it is added to `setAside` too
    # A limit that you set here also applies to recovery from an outage, unless you list it in `recovery.setAside` (docs/reference/rules/recovery.md).
    personQuiet: 5m                       # set it to null for an autonomous preset to undo a bad release without asking
# Leaves out the limits that the comment above lists.
omitDefaultLimits: false

# As in homeostat.yaml: notify, chatops, slos, more integrations. Nobody is paged until `notify` has a receiver
# (docs/integrations/receivers.md). Other pods can call the API only with `api.tls`, or with `api.host: 0.0.0.0` in a service mesh.
config: {}
# Your own profiles: the text of each profile.yaml by name, as with --set-file profiles.NAME=FILE.
profiles: {}
# `homeostat review` writes the next three (docs/reference/interfaces/review.md). As in commands.yaml: probes, inspections, gauges and
# repairs. Only accepted entries run, and they need `execNamespaces`. A credential's Secret must be in the agent's namespace.
commands: {}
# The policy's rules for the accepted repairs. They are added to its other rules.
commandRules: []
# Roles that are your word, such as { shop/web: worker }. A worker or a gateway under `config.roles` counts as a guess.
confirmedRoles: {}
# Settings of the Kubernetes integration, such as `repositories`.
kubernetes: {}
# Custom resources that the agent may change instead of the workloads that they manage, such as scaledobjects.
operators: []
# Operators whose resources an integration under `config.integrations` uses: [flink, spark, cluster-api, karpenter]. It may list them,
# and change them where a rule lets one of their actions pass (docs/reference/kubernetes-rights.md).
engineOperators: []
# Whether it may list Strimzi's clusters and topics and, where a rule allows restarts, patch pods to ask Strimzi to roll them:
# true, false, or auto (where Strimzi's CRDs are installed).
strimzi: auto
# API groups of custom resources whose status conditions it may read, such as kafka.strimzi.io.
statusGroups: []
# Lets it ask to revert the change behind a fault: adds an `ask` rule for `change.revert`, and permission to patch workloads,
# Services, ConfigMaps, Ingresses, HTTPRoutes, NetworkPolicies and autoscalers (docs/engines/kubernetes.md).
revertChanges: false
# Namespaces in which it may ask to undo a change set: adds an `ask` rule for `change.revert`. There alone, it grants the permissions of
# `revertChanges`, and to create workloads, Services and ConfigMaps. With `policy.limits.undoProtections` it may also change and delete
# NetworkPolicies, quotas and LimitRanges. With `kubernetes.secretVersions` it may list Secrets: the agent asks only for their metadata,
# but RBAC cannot enforce that (docs/reference/rules/change-sets.md).
undoNamespaces: []
# Namespaces in which it may list Argo CD's Applications and Flux's Kustomizations and HelmReleases, such as [argocd, flux-system].
readReconcilers: []
# Lets it ask to correct a field: adds an `ask` rule for `resource.patch`, and permission to patch workloads, CronJobs,
# autoscalers, Services, ConfigMaps, Ingresses and HTTPRoutes (docs/reference/rules/patches.md).
patchResources: false
# Lets it ask to isolate a suspect pod: adds an `ask` rule for `instance.isolate`, and permission to patch pods and to create and
# delete NetworkPolicies (docs/reference/rules/containment.md).
isolatePods: false
# Namespaces in which it may run `kubernetes.looks`, `commands` and `config.actions`: grants pods/exec there, except in mode observe.
# Unless you write `policy.rules`, each declared action gets an `ask` rule (docs/guides/own-actions.md).
execNamespaces: []
# Namespaces in which it may run the repairs that the model writes and a person approves: adds an `ask` rule for `command.run` and
# `setting.change`. There alone, and except in mode observe, it grants pods/exec, and permission to create, patch and delete pods and to
# patch workloads and ConfigMaps. That is enough to read every Secret of the namespace (docs/engines/written-steps.md).
writtenRepairNamespaces: []
# Adds an `auto` rule for `workload.keep-warm`, and permission to patch Knative Revisions and KEDA ScaledObjects (docs/reference/rules/serverless.md).
warmUpServerless: false
# Adds an `auto` rule for `node-group.reserve`, a PriorityClass for placeholder pods, and permission to manage Jobs in this namespace
# (docs/engines/karpenter.md).
reserveHeadroom: false
# An existing Secret whose keys become files in /etc/homeostat-secrets, for the `...File` settings.
secretName: ''
# Environment variables of the agent, as in a pod: [{ name: HTTPS_PROXY, value: 'http://proxy:3128' }], or with `valueFrom`.
env: []
envFrom: []
# More volumes, such as a ConfigMap with a private CA, and where the agent mounts them (docs/reference/operations/network.md).
extraVolumes: []
extraVolumeMounts: []
# More containers in the agent's pod. Over loopback they can read the API without a token.
sidecars: []
# For a cloud's workload identity, a service mesh or a secret injector.
podLabels: {}
podAnnotations: {}
serviceAccountAnnotations: {}
# Pushes are accepted under the Service's names in this domain, and under `config.api.hosts`.
clusterDomain: cluster.local

# For the Prometheus Operator (docs/reference/operations/monitoring.md).
serviceMonitor:
  enabled: false
  # A Secret in this namespace that holds a token with the scope read.
  tokenSecret: { name: '', key: token }
  # Labels that your Prometheus selects ServiceMonitors by, such as { release: kube-prometheus-stack }.
  labels: {}
  # More fields of the endpoint, such as interval, scheme or tlsConfig.
  endpoint: {}

# More than one needs `config.store`; one is active, the others are on standby (docs/reference/operations/high-availability.md).
replicas: 1

# Volume for the journal, unless `config.store` names a database. Without it, budgets and track records reset with every pod.
persistence: { enabled: true, size: 2Gi, storageClassName: '' }

# The agent needs 256 MiB for 1,000 pods; the rest is for commands run with `kubectl exec`.
# `config.ownLimits.memory` defaults to 90 % of the memory limit.
resources:
  requests: { cpu: 50m, memory: 256Mi }
  limits: { memory: 512Mi }
runAsUser: 65532
fsGroup: 65532
# Leaves both out, for a platform that assigns them, as OpenShift does.
platformAssignsIds: false
nodeSelector: {}
tolerations: []
