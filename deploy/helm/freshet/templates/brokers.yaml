{{- range include "freshet.pools" . | fromJsonArray }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
spec:
  serviceName: {{ include "freshet.name" $ }}-broker
  {{- if not $.Values.autoscaling.enabled }}
  replicas: {{ int .replicas }}
  {{- end }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "freshet.selector" $ | nindent 6 }}
      app.kubernetes.io/component: broker
      freshet.io/pool: {{ .name }}
  template:
    {{- include "freshet.pod" (dict "root" $ "role" "broker" "pool" .) | nindent 4 }}
  {{- if include "freshet.hasBrokerVolumes" $ }}
  volumeClaimTemplates:
    {{- /* "helm upgrade --reuse-values" omits the defaults of values that the previous chart lacked. */}}
    {{- include "freshet.claims" (merge (dict) ($.Values.brokers.persistence | default dict) (dict "size" "16Gi")) | nindent 4 }}
  {{- end }}
{{- end }}
