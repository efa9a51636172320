{{- $name := printf "%s:%s:undo" .Release.Namespace .Release.Name | quote }}
{{- $namespaces := .Values.undoNamespaces | default list }}
{{- if not (kindIs "slice" $namespaces) }}{{ fail "undoNamespaces is a list of namespaces, such as [shop]" }}{{ end }}
{{- $rights := (.Files.Get "rights.yaml" | fromYaml).actions }}
{{- $protections := ((include "homeostat.policy" . | fromYaml).limits).undoProtections }}
{{- range uniq $namespaces }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$" .) }}{{ fail (printf "undoNamespaces: %q is not the name of a namespace" .) }}{{ end }}
{{- if and $.Values.namespaces (not (has . $.Values.namespaces)) }}{{ fail (printf "undoNamespaces: %q is not in namespaces" .) }}{{ end }}
{{- if or (eq . $.Release.Namespace) (regexMatch "^kube-|-system$" .) }}{{ fail (printf "undoNamespaces: %q is a system namespace, or the agent's own" .) }}{{ end }}
{{- if and (include "homeostat.confinesWrites" $) (not (has . (include "homeostat.writeNamespaces" $ | fromJsonArray))) }}{{ fail (printf "undoNamespaces: %q is not in writeNamespaces" .) }}{{ end }}
{{- if ne (include "homeostat.mode" $) "observe" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
rules:
{{- range get $rights "change.revert" }}
{{- if and (not .ofCluster) (or (ne .resource "networkpolicies") $protections) }}
  - { apiGroups: [{{ quote .group }}], resources: [{{ .resource }}], verbs: [{{ join ", " .verbs }}] }
{{- end }}
{{- end }}
  - { apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [create] }
  - { apiGroups: [""], resources: [services, configmaps], verbs: [create] }
{{- if $protections }}
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [delete] }
  - { apiGroups: [""], resources: [resourcequotas, limitranges], verbs: [get, patch, delete] }
{{- end }}
{{- if $.Values.kubernetes.secretVersions }}
  - { apiGroups: [""], resources: [secrets], verbs: [list, watch] }
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
{{- if .Values.readReconcilers }}
{{- $name = printf "%s:%s:reconcilers" .Release.Namespace .Release.Name | quote }}
{{- range uniq .Values.readReconcilers }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
rules:
  - { apiGroups: [argoproj.io], resources: [applications], verbs: [list] }
  - { apiGroups: [kustomize.toolkit.fluxcd.io], resources: [kustomizations], verbs: [list] }
  - { apiGroups: [helm.toolkit.fluxcd.io], resources: [helmreleases], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
