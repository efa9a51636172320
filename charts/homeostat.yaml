# For kubectl apply, once the namespace homeostat exists and the image below is yours. Made by:
# helm template homeostat charts/homeostat -n homeostat --set policy.extends=observe@2
---
# Source: homeostat/templates/rights.yaml
apiVersion: v1
kind: ServiceAccount
metadata: { name: homeostat, namespace: homeostat }
---
# Source: homeostat/templates/agent.yaml
apiVersion: v1
kind: ConfigMap
metadata: { name: homeostat, namespace: homeostat }
data:
  homeostat.yaml: |
    api:
      host: 127.0.0.1
      hosts:
      - homeostat
      - homeostat.homeostat
      - homeostat.homeostat.svc
      - homeostat.homeostat.svc.cluster.local
      port: 7070
    cluster:
      id: homeostat
    integrations:
    - kind: kubernetes
      kubelets: direct
      namespaces: []
    ownLimits:
      memory: 460MiB
    stateDir: /var/lib/homeostat/state
    version: 1
  policy.yaml: |
    extends: observe@2
    limits:
      personQuiet: 5m
    mode: observe
    name: homeostat
    people:
      oncall:
        users:
        - token:local
    timezone: UTC
    version: 1
---
# Source: homeostat/templates/agent.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: homeostat, namespace: homeostat, annotations: { helm.sh/resource-policy: keep } }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 2Gi } }
---
# Source: homeostat/templates/rights.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "homeostat:homeostat" }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [namespaces], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch] }
  - { apiGroups: ["apps"], resources: [deployments], verbs: [get, list, watch] }
  - { apiGroups: ["apps"], resources: [statefulsets], verbs: [get, list, watch] }
  - { apiGroups: ["apps"], resources: [daemonsets], verbs: [get, list, watch] }
  - { apiGroups: ["apps"], resources: [replicasets], verbs: [get, list, watch] }
  - { apiGroups: ["core.strimzi.io"], resources: [strimzipodsets], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [services], verbs: [get, list, watch] }
  - { apiGroups: ["batch"], resources: [jobs], verbs: [get, list, watch] }
  - { apiGroups: ["batch"], resources: [cronjobs], verbs: [get, list, watch] }
  - { apiGroups: ["autoscaling"], resources: [horizontalpodautoscalers], verbs: [get, list, watch] }
  - { apiGroups: ["keda.sh"], resources: [scaledobjects], verbs: [get, list, watch] }
  - { apiGroups: ["serving.knative.dev"], resources: [revisions], verbs: [get, list, watch] }
  - { apiGroups: ["serving.knative.dev"], resources: [routes], verbs: [get, list, watch] }
  - { apiGroups: ["policy"], resources: [poddisruptionbudgets], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch] }
  - { apiGroups: ["storage.k8s.io"], resources: [storageclasses], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [resourcequotas], verbs: [get, list, watch] }
  - { apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [get, list, watch] }
  - { apiGroups: ["cert-manager.io"], resources: [certificates], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [events], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [configmaps], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [serviceaccounts], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [limitranges], verbs: [get, list, watch] }
  - { apiGroups: ["apps"], resources: [controllerrevisions], verbs: [get, list, watch] }
  - { apiGroups: ["discovery.k8s.io"], resources: [endpointslices], verbs: [get, list, watch] }
  - { apiGroups: ["networking.k8s.io"], resources: [ingresses], verbs: [get, list, watch] }
  - { apiGroups: ["networking.k8s.io"], resources: [ingressclasses], verbs: [get, list, watch] }
  - { apiGroups: ["networking.k8s.io"], resources: [networkpolicies], verbs: [get, list, watch] }
  - { apiGroups: ["gateway.networking.k8s.io"], resources: [httproutes], verbs: [get, list, watch] }
  - { apiGroups: ["gateway.networking.k8s.io"], resources: [grpcroutes], verbs: [get, list, watch] }
  - { apiGroups: ["gateway.networking.k8s.io"], resources: [gateways], verbs: [get, list, watch] }
  - { apiGroups: ["gateway.networking.k8s.io"], resources: [gatewayclasses], verbs: [get, list, watch] }
  - { apiGroups: ["rbac.authorization.k8s.io"], resources: [roles], verbs: [get, list, watch] }
  - { apiGroups: ["rbac.authorization.k8s.io"], resources: [rolebindings], verbs: [get, list, watch] }
  - { apiGroups: ["rbac.authorization.k8s.io"], resources: [clusterroles], verbs: [get, list, watch] }
  - { apiGroups: ["rbac.authorization.k8s.io"], resources: [clusterrolebindings], verbs: [get, list, watch] }
  - { apiGroups: ["scheduling.k8s.io"], resources: [priorityclasses], verbs: [get, list, watch] }
  - { apiGroups: ["node.k8s.io"], resources: [runtimeclasses], verbs: [get, list, watch] }
  - { apiGroups: ["admissionregistration.k8s.io"], resources: [validatingwebhookconfigurations], verbs: [get, list, watch] }
  - { apiGroups: ["admissionregistration.k8s.io"], resources: [mutatingwebhookconfigurations], verbs: [get, list, watch] }
  - { apiGroups: ["apiregistration.k8s.io"], resources: [apiservices], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  - { apiGroups: ["metrics.k8s.io"], resources: [pods], verbs: [list] }
  - { apiGroups: ["metrics.k8s.io"], resources: [nodes], verbs: [list] }
  - { apiGroups: [""], resources: [nodes/stats], verbs: [get] }
---
# Source: homeostat/templates/rights.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "homeostat:homeostat" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "homeostat:homeostat" }
subjects: [{ kind: ServiceAccount, name: homeostat, namespace: homeostat }]

---
# Source: homeostat/templates/agent.yaml
apiVersion: apps/v1
kind: Deployment
metadata: { name: homeostat, namespace: homeostat, labels: { homeostat.dev/role: coordinator } }
spec:
  replicas: 1
  strategy: { type: Recreate }            # the journal allows only one writer
  selector: { matchLabels: { app.kubernetes.io/name: homeostat, app.kubernetes.io/instance: homeostat } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: homeostat, app.kubernetes.io/instance: homeostat }
      annotations:
        kubectl.kubernetes.io/default-container: agent
        # The policy is reloaded at runtime; a change of the configuration or of read permissions needs a restart.
        checksum/config: "b82150b217ae4850d50c3087f5d0cf9bd06cd87ffbaa50634ffd085b3a0e5a96"
    spec:
      serviceAccountName: homeostat
      enableServiceLinks: false
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch   # otherwise every start makes the token file group-readable
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: agent
          image: "homeostat:0.7.0"
          args: [run]
          ports: [{ name: api, containerPort: 7070 }]
          # Without a token, the API answers only inside the pod. Use `notify.heartbeat` for external monitoring.
          readinessProbe:
            exec: { command: [node, -e, "net.connect(7070, '127.0.0.1', () => process.exit())"] }
            periodSeconds: 10
            timeoutSeconds: 5
          resources: {"limits":{"memory":"512Mi"},"requests":{"cpu":"50m","memory":"256Mi"}}
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: config, mountPath: /etc/homeostat, readOnly: true }
            - { name: state, mountPath: /var/lib/homeostat }
      volumes:
        - { name: config, configMap: { name: homeostat } }
        - { name: state, persistentVolumeClaim: { claimName: homeostat } }
