{{- /* Rejects the values that the schema cannot, or cannot explain. Renders nothing. */ -}}
{{- if not .Values.storage.uri }}
{{- fail "storage.uri is required, for example s3://bucket?region=eu-central-1, gs://bucket or abfss://container@account.dfs.core.windows.net" }}
{{- end }}

{{- with .Values.wal }}
{{- if not (has (len .express.uris) (list 0 3)) }}
{{- fail "wal.express.uris needs exactly three stores, one in each of three zones." }}
{{- end }}
{{- if and (eq .lane "express") (not .express.uris) (lt (int $.Values.controllers.replicas) 3) }}
{{- fail "wal.lane=express requires wal.express.uris, or at least three controllers for the replicated WAL." }}
{{- end }}
{{- if and (eq .lane "replicated") .express.uris }}
{{- fail "A cluster runs either the replicated or the express WAL. Remove wal.express.uris, or set wal.lane to s3 or express." }}
{{- end }}
{{- if and (eq .lane "replicated") (lt (int $.Values.controllers.replicas) 3) }}
{{- fail "wal.lane=replicated requires at least three controllers." }}
{{- end }}
{{- $stores := compact (concat (list $.Values.storage.uri .s3.uri) .express.uris) }}
{{- if ne (len $stores) (len (uniq $stores)) }}
{{- fail "storage.uri, wal.s3.uri and wal.express.uris must all be different stores." }}
{{- end }}
{{- end }}

{{- $name := include "freshet.name" . }}
{{- if or (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) (not (kindIs "string" (printf "name: %s" $name | fromYaml).name)) }}
{{- fail (printf "%s cannot be the name of a Service. Set fullnameOverride to a name such as freshet." $name) }}
{{- end }}

{{- $names := list (printf "%s-controller" (include "freshet.name" .)) }}
{{- $ids := list }}
{{- range include "freshet.pools" . | fromJsonArray }}
{{- if or (has .name $names) (has .firstId $ids) }}
{{- fail "Each entry of zones.pools needs its own name and its own firstId." }}
{{- end }}
{{- $names = append $names .name }}
{{- $ids = append $ids .firstId }}
{{- end }}
{{- range $names }}
{{- if gt (len .) 52 }}
{{- fail (printf "The name %s is longer than the 52 characters that a StatefulSet allows. Set a shorter fullnameOverride." .) }}
{{- end }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (first $names) }}
{{- $voters := dig "metadata" "annotations" "freshet.io/voters" "" . }}
{{- if and $voters (ne $voters (toString $.Values.controllers.replicas)) }}
{{- fail (printf "The chart cannot change the number of voters. Set controllers.replicas back to %s." $voters) }}
{{- end }}
{{- end }}

{{- range $pool := rest $names }}
{{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace $pool }}
{{- if ne (empty .spec.volumeClaimTemplates) (empty (include "freshet.hasBrokerVolumes" $)) }}
{{- fail (printf "wal.lane=%s adds or removes the brokers' volumes, which Kubernetes does not allow for the existing StatefulSet %s. Follow docs/guides/kubernetes.md#switch-an-existing-release." $.Values.wal.lane $pool) }}
{{- end }}
{{- end }}
{{- end }}

{{- with .Values.external }}
{{- if and .enabled (not .domain) }}
{{- fail "external.domain is required, because each broker advertises POD.DOMAIN to external clients." }}
{{- end }}
{{- if and .enabled (not $.Values.sasl.existingSecret) (not .allowUnauthenticated) }}
{{- fail "External clients would not be authenticated. Set sasl.existingSecret, or external.allowUnauthenticated=true." }}
{{- end }}
{{- if and .enabled (not $.Values.tls.existingSecret) (not .allowUnencrypted) }}
{{- fail "Passwords and records of external clients would not be encrypted. Set tls.existingSecret, or external.allowUnencrypted=true." }}
{{- end }}
{{- range keys (.annotationsByName | default dict) }}
{{- if not (or (eq . $name) (and (regexMatch "-[0-9]+$" .) (has (regexReplaceAll "-[0-9]+$" . "") (rest $names)))) }}
{{- fail (printf "external.annotationsByName has the key %s. Use %s for the bootstrap Service, or the name of a broker's pod." . $name) }}
{{- end }}
{{- end }}
{{- if and .enabled (eq .type "NodePort") }}
{{- if .loadBalancerSourceRanges }}
{{- fail "external.loadBalancerSourceRanges does not restrict node ports. Remove it, and use a firewall." }}
{{- end }}
{{- range include "freshet.pools" $ | fromJsonArray }}
{{- if gt (int .limit) 100 }}
{{- fail "With external.type=NodePort, a pool can have at most 100 brokers. Add pools, or use another type." }}
{{- end }}
{{- $lastPort := add .nodePort .limit -1 }}
{{- if gt $lastPort 32767 }}
{{- fail (printf "%s needs node ports up to %d, but the maximum is 32767. Lower external.firstNodePort or the pool's firstId." .name $lastPort) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- with .Values.autoscaling }}
{{- if and .enabled (gt (int .minReplicas) (int .maxReplicas)) }}
{{- fail "autoscaling.minReplicas must not exceed autoscaling.maxReplicas." }}
{{- end }}
{{- if and .enabled (not .cpuUtilization) (not .throughput.target) }}
{{- fail "Autoscaling needs autoscaling.cpuUtilization or autoscaling.throughput.target." }}
{{- end }}
{{- end }}
