{{/* The preset that the policy extends; empty without one. */}}
{{- define "homeostat.preset" -}}
{{- with (.Values.policy).extends -}}
{{- get ($.Files.Get "presets.yaml" | fromYaml) . | required "policy.extends is observe@2, ask@2, guarded@2, autonomous@1 or autonomous@2" | toYaml -}}
{{- end -}}
{{- end -}}

{{- define "homeostat.mode" -}}
{{- $preset := include "homeostat.preset" . | fromYaml -}}
{{- .Values.mode | default (and $preset .Values.policy.mode) | default $preset.mode | default "observe" -}}
{{- end -}}

{{/* The rules of the policy file, and those that it inherits. */}}
{{- define "homeostat.rules" -}}
{{- $rules := (include "homeostat.policy" . | fromYaml).rules | default list -}}
{{- $ids := list -}}
{{- range $rules }}{{ $ids = append $ids .id }}{{ end -}}
{{- range (include "homeostat.preset" . | fromYaml).rules -}}
{{- if not (has .id $ids) }}{{ $rules = append $rules . }}{{ end -}}
{{- end -}}
{{- toYaml (dict "rules" $rules) -}}
{{- end -}}

{{/* The policy file. */}}
{{- define "homeostat.policy" -}}
{{- $all := list "propose" "guarded" "autonomous" -}}
{{- $reach := dict "observe" $all "propose" (slice $all 0 1) "guarded" (slice $all 0 2) "autonomous" $all -}}
{{- $known := .Files.Get "rules.yaml" | fromYaml -}}
{{- $preset := include "homeostat.preset" . | fromYaml -}}
{{- $rules := list -}}
{{- range get $reach (include "homeostat.mode" $) | required "mode is observe, propose, guarded or autonomous" -}}
{{- $rules = concat $rules (get $known .) -}}
{{- end -}}
{{- if or .Values.revertChanges .Values.undoNamespaces }}{{ $rules = concat $rules $known.revertChanges }}{{ end -}}
{{- if .Values.patchResources }}{{ $rules = concat $rules $known.patchResources }}{{ end -}}
{{- if .Values.writtenRepairNamespaces }}{{ $rules = concat $rules $known.writtenRepairs }}{{ end -}}
{{- if $preset }}{{ $rules = list }}{{ end -}}
{{- if .Values.isolatePods }}{{ $rules = concat $rules $known.isolatePods }}{{ end -}}
{{- if .Values.warmUpServerless }}{{ $rules = concat $rules $known.warmUpServerless }}{{ end -}}
{{- if .Values.reserveHeadroom }}{{ $rules = concat $rules $known.reserveHeadroom }}{{ end -}}
{{- $declared := list -}}
{{- range .Values.config.actions }}{{ $declared = append $declared (printf "custom.%s" .name) }}{{ end -}}
{{- if $declared }}{{ $rules = append $rules (dict "id" "own-actions" "effect" "ask" "actions" $declared "why" "An operator approves each declared action.") }}{{ end -}}
{{- $policy := merge (dict "version" 1 "mode" (include "homeostat.mode" $)) (deepCopy .Values.policy) (dict "name" .Release.Name) -}}
{{- $hasOwnRules := hasKey $policy "rules" -}}
{{- if not $hasOwnRules -}}
{{- if $rules }}{{ $_ := set $policy "rules" $rules }}{{ end -}}
{{- if and (eq (include "homeostat.mode" $) "autonomous") (not $preset) (not (hasKey $policy "genericMitigations")) }}{{ $_ := set $policy "genericMitigations" true }}{{ end -}}
{{- end -}}
{{- with .Values.commandRules }}{{ $_ := set $policy "rules" (concat ($policy.rules | default list) .) }}{{ end -}}
{{- /* Not in values.yaml: Helm would merge the list into limits that the operator wrote, and set those aside. */ -}}
{{- $limits := $policy.limits | default dict -}}
{{- /* Helm keeps a null where it has no default to remove, as with --reuse-values. */ -}}
{{- if kindIs "invalid" $limits.personQuiet }}{{ $_ := unset $limits "personQuiet" }}{{ end -}}
{{- if not (or $preset .Values.omitDefaultLimits (hasKey $limits "targetsAtOnce")) -}}
{{- $_ := set $limits "targetsAtOnce" 3 -}}
{{- if not (or (hasKey $limits "scope") (hasKey $limits "oneFailureDomainAtATime")) }}{{ $_ := set $limits "scope" "namespace" }}{{ end -}}
{{- if not (hasKey $limits "recovery") -}}
{{- $setAside := list "targetsAtOnce" -}}
{{- /* The default of one change would hold back the rollback of a second bad rollout. */ -}}
{{- if and (eq (include "homeostat.mode" $) "autonomous") (not $hasOwnRules) (not (hasKey $limits "changeBudget")) -}}
{{- $_ := set $limits "changeBudget" (dict "perTarget" "2 per 30m") -}}
{{- $setAside = append $setAside "changeBudget" -}}
{{- end -}}
{{- $_ := set $limits "recovery" (dict "setAside" $setAside) -}}
{{- end -}}
{{- end -}}
{{- /* Helm ignores a value that it does not know. */ -}}
{{- if .Values.widerRepairs }}{{ fail "widerRepairs is not a known value. Delete it. To undo protections, set policy.limits.undoProtections" }}{{ end -}}
{{- $_ := set $policy "limits" $limits -}}
{{- toYaml $policy -}}
{{- end -}}

{{/* Not empty if write permissions are kept to a list of namespaces, and not granted in all that are watched. */}}
{{- define "homeostat.confinesWrites" -}}
{{- if kindIs "slice" .Values.writeNamespaces }}true
{{- else if kindIs "invalid" .Values.writeNamespaces -}}
{{- if not (or .Values.namespaces (eq (include "homeostat.mode" .) "observe")) }}true{{ end -}}
{{- else if ne (toString .Values.writeNamespaces) "all" -}}
{{- fail "writeNamespaces is all, or a list of namespaces such as [shop]" -}}
{{- end -}}
{{- end -}}

{{/* That list, as JSON. Without `writeNamespaces`, it holds only the namespaces that the owner has named for other writes. */}}
{{- define "homeostat.writeNamespaces" -}}
{{- $named := list -}}
{{- range ternary (list .Values.writeNamespaces) (list .Values.undoNamespaces .Values.execNamespaces .Values.writtenRepairNamespaces) (kindIs "slice" .Values.writeNamespaces) -}}
{{- if kindIs "slice" . }}{{ $named = concat $named . }}{{ end -}}
{{- end -}}
{{- if and .Release.IsUpgrade (kindIs "invalid" .Values.writeNamespaces) -}}
{{- fail "writeNamespaces is not set, so the agent would lose its write permissions: list the namespaces in which it may write, such as [shop], or set it to all" -}}
{{- end -}}
{{- $named | default list | toStrings | uniq | toJson -}}
{{- end -}}

{{/* The address that the API listens on. Tokens must not cross the cluster's network in clear text unless the owner says so. */}}
{{- define "homeostat.apiHost" -}}
{{- $api := .Values.config.api | default dict -}}
{{- $isCalled := or (.Values.serviceMonitor).enabled $api.hosts $api.oidc -}}
{{- range .Values.config.integrations }}{{ if eq (toString .kind) "otlp" }}{{ $isCalled = true }}{{ end }}{{ end -}}
{{- if and $isCalled (not (or $api.tls $api.host)) -}}
{{- fail "other pods would send tokens to the API in clear text: set config.api.tls, or config.api.host=0.0.0.0 if a service mesh encrypts the traffic (docs/reference/operations/network.md#in-the-helm-chart)" -}}
{{- end -}}
{{- $api.host | default (ternary "127.0.0.1" "0.0.0.0" (empty $api.tls)) -}}
{{- end -}}

{{/* 90 % of the container's memory limit, so that the agent can exit cleanly before it is killed; empty without a limit. */}}
{{- define "homeostat.ownMemory" -}}
{{- $limit := ((.Values.resources).limits).memory | default 0 | toString -}}
{{- $unit := regexFind "[A-Za-z]*$" $limit -}}
{{- $bytesPer := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- with divf (mulf (trimSuffix $unit $limit) (get $bytesPer $unit) 0.9) 1048576 | int64 }}{{ . }}MiB{{ end -}}
{{- end -}}

{{/* The configuration. */}}
{{- define "homeostat.config" -}}
{{- $kubelets := ternary "direct" "none" (empty .Values.namespaces) -}}
{{- $own := merge (dict "kind" "kubernetes" "namespaces" .Values.namespaces) (deepCopy .Values.kubernetes) (dict "kubelets" $kubelets) -}}
{{- if include "homeostat.confinesWrites" . }}{{ $_ := set $own "grantedNamespaces" (include "homeostat.writeNamespaces" . | fromJsonArray) }}{{ end -}}
{{- /* `homeostat init` leaves an address empty if it works only on the machine that ran it. */ -}}
{{- range $index, $entry := .Values.config.integrations -}}
{{- if eq (toString $entry.url) "" }}{{ fail (printf "config.integrations[%d].url is empty: set an address that pods can reach, such as http://prometheus.monitoring.svc:9090" $index) }}{{ end -}}
{{- end -}}
{{- if eq (toString (.Values.config.llm).baseUrl) "" }}{{ fail "config.llm.baseUrl is empty: set an address that pods can reach" }}{{ end -}}
{{- $integrations := prepend (.Values.config.integrations | default list) $own -}}
{{- $service := printf "%s.%s" .Release.Name .Release.Namespace -}}
{{- $hosts := list .Release.Name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service (.Values.clusterDomain | default "cluster.local")) -}}
{{- $hosts = concat $hosts ((.Values.config.api | default dict).hosts | default list) | uniq -}}
{{- $fixed := dict "version" 1 "stateDir" "/var/lib/homeostat/state" "integrations" $integrations "api" (dict "host" (include "homeostat.apiHost" .) "port" 7070 "hosts" $hosts) -}}
{{- range $name, $_ := .Values.profiles -}}
{{- $_ := set $fixed "profiles" (append ($fixed.profiles | default $.Values.config.profiles | default list) (printf "/etc/homeostat-own-profiles/%s" $name)) -}}
{{- end -}}
{{- $defaults := dict "cluster" (dict "id" .Release.Name) -}}
{{- with include "homeostat.ownMemory" . }}{{ $_ := set $defaults "ownLimits" (dict "memory" .) }}{{ end -}}
{{- if .Values.commands }}{{ $_ := set $fixed "commands" "/etc/homeostat/commands.yaml" }}{{ end -}}
{{- with .Values.confirmedRoles }}{{ $_ := set $fixed "roles" (deepCopy .) }}{{ end -}}
{{- /* Values keep no comments, so every role without data counts as a guess, unless it is under `confirmedRoles`. */ -}}
{{- $text := regexReplaceAll "(?m)^  \\S+: (worker|gateway)$" (merge $fixed (deepCopy .Values.config) $defaults | toYaml) "${0} # [guess]" -}}
{{- range $workload, $role := .Values.confirmedRoles -}}
{{- $line := printf "\n  %s" (dict $workload $role | toYaml) -}}
{{- $text = replace (printf "%s # [guess]" $line) $line $text -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{/* The keys of each Secret that an accepted command names, as JSON. A draft gets no Secret mounted. */}}
{{- define "homeostat.commandSecrets" -}}
{{- $secrets := dict -}}
{{- range $list := list "probes" "inspections" "gauges" "repairs" -}}
{{- range get ($.Values.commands | default dict) $list | default list -}}
{{- if and .accepted (not .declined) -}}
{{- range .credentials -}}
{{- if .secret }}{{ $_ := set $secrets (toString .secret) (append (get $secrets (toString .secret) | default list) (toString .key) | uniq) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $secrets -}}
{{- end -}}

{{/* Permissions: `see` to read, and `act` for the actions that a policy rule can allow. */}}
{{- define "homeostat.rights" -}}
{{- $known := .Files.Get "rights.yaml" | fromYaml -}}
{{- $toAct := list -}}
{{- $hasStrimzi := or (.Capabilities.APIVersions.Has "core.strimzi.io/v1") (.Capabilities.APIVersions.Has "core.strimzi.io/v1beta2") -}}
{{- $strimzi := toString (ternary .Values.strimzi "auto" (hasKey .Values "strimzi")) -}}
{{- if not (has $strimzi (list "auto" "true" "false")) }}{{ fail (printf "strimzi: %q is not auto, true or false" $strimzi) }}{{ end -}}
{{- $rolls := or (eq $strimzi "true") (and (eq $strimzi "auto") $hasStrimzi) -}}
{{- range $rule := (include "homeostat.rules" . | fromYaml).rules -}}
{{- range $action, $rights := $known.actions -}}
{{- $isOptedIn := or (ne $action "change.revert") $.Values.revertChanges ($.Values.policy).extends -}}
{{- /* No wildcard grants containment, a warm-up or a patch. */ -}}
{{- if has $action (list "instance.isolate" "instance.unisolate" "evidence.save-pod" "workload.keep-warm" "resource.patch") }}{{ $isOptedIn = has $action $rule.actions }}{{ end -}}
{{- /* Only `writtenRepairNamespaces` grants these, whatever the rules say. */ -}}
{{- if has $action (list "command.run" "setting.change") }}{{ $isOptedIn = false }}{{ end -}}
{{- if and $isOptedIn (ne (include "homeostat.mode" $) "observe") (ne $rule.effect "deny") (or (has $action $rule.actions) (has "*" $rule.actions)) -}}
{{- range $rights -}}
{{- /* No preset undoes a protection. */ -}}
{{- if or (ne $action "change.revert") (ne .resource "networkpolicies") $.Values.revertChanges }}{{ $toAct = append $toAct . }}{{ end -}}
{{- end -}}
{{- if and $rolls (has $action (list "instance.restart" "node.drain")) }}{{ $toAct = concat $toAct $known.strimzi }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range ternary list .Values.operators (empty $toAct) -}}
{{- $toAct = append $toAct (get $known.operators . | required (printf "operators: %s is not known" .)) -}}
{{- end -}}
{{- $ofEngines := ternary $known.seeStrimzi list $rolls -}}
{{- range .Values.engineOperators -}}
{{- $engine := get $known.engineOperators . | required (printf "engineOperators: %s is not flink, spark, cluster-api or karpenter" .) -}}
{{- $ofEngines = concat $ofEngines $engine.see -}}
{{- range $rule := (include "homeostat.rules" $ | fromYaml).rules -}}
{{- range $action := $engine.actions -}}
{{- if and (ne (include "homeostat.mode" $) "observe") (ne $rule.effect "deny") (or (has $action $rule.actions) (has "*" $rule.actions)) -}}
{{- $toAct = concat $toAct $engine.act -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml (dict "see" (concat $known.see $ofEngines) "act" $toAct) -}}
{{- end -}}

{{/* The RBAC rules for `rights`. A role in a `namespace` cannot hold those of the whole cluster. */}}
{{- define "homeostat.rbacRules" -}}
{{- range uniq .rights }}
{{- if not (and .ofCluster $.namespace) }}
  - { apiGroups: [{{ quote .group }}], resources: [{{ .resource }}], verbs: [{{ join ", " .verbs }}] }
{{- end }}
{{- end }}
{{- end -}}
