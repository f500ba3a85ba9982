{{- define "freshet.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-freshet" .Release.Name) (contains "freshet" .Release.Name)) -}}
{{- end -}}

{{- define "freshet.domain" -}}
{{- printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain -}}
{{- end -}}

{{- define "freshet.host" -}}
{{- printf "%s.%s" (include "freshet.name" .) (include "freshet.domain" .) -}}
{{- end -}}

{{- define "freshet.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "freshet.name" .) "default" .Values.serviceAccount.create) -}}
{{- end -}}

{{- define "freshet.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{- define "freshet.selector" -}}
app.kubernetes.io/name: freshet
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end -}}

{{- define "freshet.labels" -}}
{{ include "freshet.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* "helm upgrade --reuse-values" omits the defaults of values that the previous chart lacked. */}}
{{- define "freshet.firstNodePort" -}}
{{- .Values.external.firstNodePort | default 30000 | int -}}
{{- end -}}

{{/* The brokers' StatefulSets as a JSON array. `limit` is the maximum number of pods that a pool can have, and `nodePort` is that of its first pod. */}}
{{- define "freshet.pools" -}}
{{- $pools := list -}}
{{- range .Values.zones.pools | default (list (dict "name" "" "zone" "" "firstId" 100)) -}}
{{- $replicas := ternary .replicas $.Values.brokers.replicas (hasKey . "replicas") -}}
{{- $pools = append $pools (dict
      "name" (printf "%s-broker-%s" (include "freshet.name" $) .name | trimSuffix "-")
      "zone" .zone "firstId" .firstId "replicas" $replicas
      "nodePort" (add (include "freshet.firstNodePort" $) (mul (div .firstId 1000) 100) 1)
      "limit" (ternary $.Values.autoscaling.maxReplicas $replicas $.Values.autoscaling.enabled)) -}}
{{- end -}}
{{- toJson $pools -}}
{{- end -}}
