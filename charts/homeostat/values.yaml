# observe, propose, guarded or autonomous. The service account gets the rights that the rules of this mode need, and no others.
mode: observe

# Only these are watched, with a Role in each and no right to the whole cluster. Nodes and volumes are then not seen.
namespaces: []

# Where you pushed what `npm run image` built.
image: homeostat:0.2.0
imagePullSecrets: []
# A new version that decides beside the one above and does nothing; `homeostat shadow` lists where they differ.
shadowImage: ''

# As in policy.yaml. Without `rules` those of rules.yaml for the mode hold, and `autonomous` also sets `genericMitigations`.
policy:
  timezone: UTC
  people:
    oncall: { users: ['token:local'] }    # whoever may `kubectl exec` in its pod
  limits:
    # Without `targetsAtOnce` the chart writes 3, `scope: namespace`, and `recovery: { setAside: [targetsAtOnce] }` unless you write `recovery`.
    # With them and its own `autonomous` rules it also writes `changeBudget: { perTarget: 2 per 30m }`, unless you write `changeBudget`.
    # A limit that you write here also binds the recovery from an outage, until you name it there (docs/recovery.md).
    personQuiet: 5m

# As in homeostat.yaml: notify, chatops, slos, more integrations.
config: {}
# Settings of the Kubernetes integration, such as `repositories`.
kubernetes: {}
# Objects of operators that it may change instead of what they keep, such as scaledobjects.
operators: []
# Operators whose resources the `flink` or `spark` integration under `config.integrations` uses: [flink, spark]. It may list them, and
# change them where a rule lets a job action pass (docs/reference/kubernetes-rights.md).
engineOperators: []
# Whether it may patch pods, to ask Strimzi to roll them: true, false, or auto (where Strimzi's CRDs are installed).
strimzi: auto
# API groups of custom resources whose status conditions it may read, such as kafka.strimzi.io.
statusGroups: []
# Lets it ask to revert the change behind a fault: adds an `ask` rule for `change.revert`, and permission to patch workloads,
# Services, ConfigMaps, Ingresses, HTTPRoutes, NetworkPolicies and autoscalers (docs/kubernetes.md).
revertChanges: false
# Lets it ask to isolate a suspect pod: adds an `ask` rule for `instance.isolate`, and permission to patch pods and to create and
# delete NetworkPolicies (docs/containment.md).
isolatePods: false
# A secret of yours whose keys become files in /etc/homeostat-secrets, for the `...File` settings.
secretName: ''
# Environment variables of the agent, as in a pod: [{ name: HTTPS_PROXY, value: 'http://proxy:3128' }], or with `valueFrom`.
env: []
envFrom: []
# More volumes, such as a ConfigMap with a private CA, and where the agent mounts them (docs/network.md).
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

# For the Prometheus Operator (docs/monitoring.md).
serviceMonitor:
  enabled: false
  # A Secret in this namespace that holds a token with the scope read.
  tokenSecret: { name: '', key: token }
  # What your Prometheus selects by, such as { release: kube-prometheus-stack }.
  labels: {}
  # More fields of the endpoint, such as interval, scheme or tlsConfig.
  endpoint: {}

# More than one needs `config.store`; one acts, the others stand by (docs/high-availability.md).
replicas: 1

# The journal, unless `config.store` names a database. Without it, budgets and track records begin anew with every pod.
persistence: { enabled: true, size: 2Gi, storageClassName: '' }

# The agent needs 256 MiB for 1,000 pods; the rest is for commands that people run beside it.
resources:
  requests: { cpu: 50m, memory: 256Mi }
  limits: { memory: 512Mi }
nodeSelector: {}
tolerations: []
