apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ .Release.Name }}, namespace: {{ .Release.Namespace }}{{ with .Values.serviceAccountAnnotations }}, annotations: {{ toJson . }}{{ end }} }
{{- $name := printf "%s:%s" .Release.Namespace .Release.Name | quote }}
{{- $rights := include "homeostat.rights" . | fromYaml }}
{{- $isConfined := not (empty (include "homeostat.confinesWrites" .)) }}
{{- range .Values.namespaces | default (list "") }}
{{- $kind := ternary "ClusterRole" "Role" (empty .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: { name: {{ $name }}{{ with . }}, namespace: {{ . }}{{ end }} }
rules:
{{- range $.Values.statusGroups }}
{{- if not (regexMatch "^[a-z0-9-]+([.][a-z0-9-]+)+$" .) }}{{ fail (printf "statusGroups: %q is not the API group of a custom resource" .) }}{{ end }}
  - { apiGroups: [{{ quote . }}], resources: ["*"], verbs: [list] }
{{- end }}
{{- include "homeostat.rbacRules" (dict "namespace" . "rights" (concat $rights.see (ternary list ($rights.act | default list) $isConfined))) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: { name: {{ $name }}{{ with . }}, namespace: {{ . }}{{ end }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- $name = printf "%s:%s:write" .Release.Namespace .Release.Name | quote }}
{{- range and $isConfined (include "homeostat.writeNamespaces" . | fromJsonArray) | default list }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$" .) }}{{ fail (printf "writeNamespaces: %q is not the name of a namespace" .) }}{{ end }}
{{- if and $.Values.namespaces (not (has . $.Values.namespaces)) }}{{ fail (printf "writeNamespaces: %q is not in namespaces" .) }}{{ end }}
{{- if $rights.act }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
rules:
{{- include "homeostat.rbacRules" (dict "namespace" . "rights" $rights.act) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
