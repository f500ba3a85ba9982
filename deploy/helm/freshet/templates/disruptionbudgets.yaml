{{- $budgets := dict }}
{{- range $role := list "controller" "broker" }}
{{- if (get $.Values (print $role "s")).disruptionBudget }}
{{- /* A replicated WAL can have replicas on both roles, and tolerates the loss of one. A pod must not be in two budgets. */}}
{{- $name := ternary $role "nodes" (empty (include "freshet.hasBrokerVolumes" $)) }}
{{- $_ := set $budgets $name (append (get $budgets $name | default list) $role) }}
{{- end }}
{{- end }}
{{- range $name, $roles := $budgets }}
{{- $policies := list }}
{{- range $roles }}{{ $policies = append $policies (get $.Values (print . "s")).unhealthyPodEvictionPolicy | uniq }}{{ end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "freshet.name" $ }}-{{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  {{- if and (eq (len $policies) 1) (first $policies) }}
  unhealthyPodEvictionPolicy: {{ first $policies }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "freshet.selector" $ | nindent 6 }}
    {{- if eq (len $roles) 1 }}
      app.kubernetes.io/component: {{ first $roles }}
    {{- else }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson $roles }}}]
    {{- end }}
{{- end }}
