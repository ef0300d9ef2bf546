{{- if (.Values.serviceAccount).create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- set (include "holdfast.metadata" . | fromYaml) "name" (include "holdfast.serviceAccountName" .) | toYaml | nindent 2 }}
  annotations:
    {{- include "holdfast.texts" .Values.serviceAccount.annotations | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
