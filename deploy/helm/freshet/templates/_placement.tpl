{{/* Not empty if the brokers have persistent volumes, and offer them to the replicated WAL. */}}
{{- define "freshet.hasBrokerVolumes" -}}
{{- if eq .Values.wal.lane "replicated" }}true{{ end -}}
{{- end -}}

{{/* The volumeClaimTemplates for the `persistence` of a role. Kubernetes rejects any change to them. */}}
{{- define "freshet.claims" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    resources: {requests: {storage: {{ quote .size }}}}
    {{- with .storageClass }}
    storageClassName: {{ quote . }}
    {{- end }}
{{- end -}}

{{/*
Resolves controllers.zoneSpread to required or preferred. A required spread excludes nodes without a zone, and strands a pod whose volume
is in a zone with too many others. So `auto` requires it only before the volumes exist, and later keeps that decision.
Without access to the cluster, as in "helm template", nothing is found.
*/}}
{{- define "freshet.zoneSpread" -}}
{{- $spread := .Values.controllers.zoneSpread | default "auto" -}}
{{- if .Values.controllers.topologySpreadConstraints -}}
{{- $spread = "preferred" -}}
{{- else if eq $spread "auto" -}}
{{- $name := printf "%s-controller" (include "freshet.name" .) -}}
{{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $spread = dig "metadata" "annotations" "freshet.io/zone-spread" "preferred" $existing -}}
{{- if not (or $existing (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name))) -}}
{{- $zones := list -}}
{{- range (lookup "v1" "Node" "" "").items -}}
{{- $zones = append $zones (dig "metadata" "labels" "topology.kubernetes.io/zone" "" .) | uniq -}}
{{- end -}}
{{- if and (ge (len $zones) 3) (not (has "" $zones)) }}{{ $spread = "required" }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $spread -}}
{{- end -}}

{{/*
The resources of a pod, as JSON. It takes the arguments of freshet.pod. Some clusters limit the ephemeral storage of a pod to its request,
or to 1Gi. A StatefulSet that runs without a request gets none, because its pods might no longer fit on their nodes.
*/}}
{{- define "freshet.resources" -}}
{{- $resources := (get .root.Values (print .role "s")).resources | default dict | deepCopy -}}
{{- $isSet := or (hasKey ($resources.requests | default dict) "ephemeral-storage") (hasKey ($resources.limits | default dict) "ephemeral-storage") -}}
{{- $size := ternary "4Gi" "1Gi" (and (eq .role "broker") (not (include "freshet.hasBrokerVolumes" .root))) -}}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .pool.name -}}
{{- if not (dig "resources" "requests" "ephemeral-storage" "" (first .spec.template.spec.containers)) }}{{ $isSet = true }}{{ end -}}
{{- end -}}
{{- if not $isSet -}}
{{- $_ := set $resources "requests" (merge (dict "ephemeral-storage" $size) ($resources.requests | default dict)) -}}
{{- end -}}
{{- toJson $resources -}}
{{- end -}}
