{{- if .Values.monitoring.enabled -}}
{{- $monitoring := .Values.monitoring -}}
{{- $interval := "5s" -}}
{{- /* The folder 'rules' is a link to ops/prometheus/rules. 'helm package' copies its files. */ -}}
{{- $groups := list -}}
{{- range $path, $_ := .Files.Glob "rules/*.yml" -}}
  {{- $text := $.Files.Get $path
    | replace `job="holdfast-node"` "NODE_EXPORTERS"
    | replace `job="holdfast` (print `job="` $monitoring.job)
    | replace "NODE_EXPORTERS" ($monitoring.nodeExporters | default (printf `job="%s-node"` $monitoring.job))
    | replace "https://holdfast.example/docs" $monitoring.docsUrl
    | replace "https://grafana.example" $monitoring.grafanaUrl -}}
  {{- range required (printf "%s is no YAML with the values of monitoring." $path) (fromYaml $text).groups -}}
    {{- $groups = append $groups (merge . (dict "interval" $interval)) -}}
  {{- end -}}
{{- end -}}
{{- if not $groups -}}
  {{- fail "the chart has no alert rules: 'rules' must be a link to ops/prometheus/rules, or a copy of that folder." -}}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
    {{- range $name, $value := $monitoring.labels }}
    {{ $name }}: {{ quote $value }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      interval: {{ $interval }}
      scrapeTimeout: 4s
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ quote $monitoring.job }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
    {{- range $name, $value := $monitoring.labels }}
    {{ $name }}: {{ quote $value }}
    {{- end }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
