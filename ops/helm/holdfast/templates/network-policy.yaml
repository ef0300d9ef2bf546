{{- if (.Values.networkPolicy).enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The instances ask each other whether they can serve.
    - from:
        - podSelector:
            matchLabels:
              {{- include "holdfast.selector" . | nindent 14 }}
    - from: {{ .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toJson }}
      ports:
        {{- range include "holdfast.ports" . | fromJson }}
        - port: {{ . }}
        {{- end }}
        {{- range pick (include "holdfast.settings" . | fromJson) "redis.sentinel_port" "redis.sentinel_tls_port" }}
        - port: {{ . }}
        {{- end }}
    - from: {{ .Values.networkPolicy.monitoring | default (list (dict "namespaceSelector" dict)) | toJson }}
      ports:
        - port: 8089
{{- end }}
