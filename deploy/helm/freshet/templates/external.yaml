{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- /* The empty name stands for the bootstrap Service. */}}
{{- $nodePorts := dict "" (include "freshet.firstNodePort" .) }}
{{- range $pool := include "freshet.pools" . | fromJsonArray }}
{{- range until (int $pool.limit) }}
{{- $_ := set $nodePorts (printf "%s-%d" $pool.name .) (add $pool.nodePort .) }}
{{- end }}
{{- end }}
{{- range $pod, $nodePort := $nodePorts }}
{{- $name := $pod | default (include "freshet.name" $) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-ext
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
  annotations: {{ merge (dict) (dig "annotationsByName" $name dict $external) (dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $name $external.domain)) $external.annotations | toJson }}
spec:
  type: {{ $external.type }}
  {{- if and (ne $external.type "ClusterIP") $external.externalTrafficPolicy }}
  externalTrafficPolicy: {{ $external.externalTrafficPolicy }}
  {{- end }}
  {{- if and (eq $external.type "LoadBalancer") $external.loadBalancerClass }}
  loadBalancerClass: {{ quote $external.loadBalancerClass }}
  {{- end }}
  {{- if and (eq $external.type "LoadBalancer") $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
  {{- end }}
  publishNotReadyAddresses: {{ not (empty $pod) }}
  selector:
    {{- include "freshet.selector" $ | nindent 4 }}
    app.kubernetes.io/component: broker
    {{- with $pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  ports:
    - {name: kafka, port: {{ int $external.port }}, targetPort: external{{ if eq $external.type "NodePort" }}, nodePort: {{ $nodePort }}{{ end }}}
{{- end }}
{{- end }}
