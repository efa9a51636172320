{{- $name := printf "%s:%s:written-repairs" .Release.Namespace .Release.Name | quote }}
{{- $namespaces := .Values.writtenRepairNamespaces | default list }}
{{- $actions := (.Files.Get "rights.yaml" | fromYaml).actions }}
{{- if not (kindIs "slice" $namespaces) }}{{ fail "writtenRepairNamespaces is a list of namespaces, such as [shop]" }}{{ end }}
{{- range uniq $namespaces }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$" .) }}{{ fail (printf "writtenRepairNamespaces: %q is not the name of a namespace" .) }}{{ end }}
{{- if and $.Values.namespaces (not (has . $.Values.namespaces)) }}{{ fail (printf "writtenRepairNamespaces: %q is not in namespaces" .) }}{{ end }}
{{- if and (include "homeostat.confinesWrites" $) (not (has . (include "homeostat.writeNamespaces" $ | fromJsonArray))) }}{{ fail (printf "writtenRepairNamespaces: %q is not in writeNamespaces" .) }}{{ end }}
{{- if ne (include "homeostat.mode" $) "observe" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
rules:
{{- include "homeostat.rbacRules" (dict "namespace" . "rights" (concat (get $actions "command.run") (get $actions "setting.change"))) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
