{{- $name := printf "%s-storage" (include "holdfast.name" .) -}}
{{- $isNamed := hasKey (include "holdfast.flatten" .Values.secrets | fromJson) "storage.secret_file" -}}
{{- if and (not $isNamed) (hasKey (include "holdfast.secrets" . | fromJson) "storage.secret_file") -}}
{{- $metadata := set (include "holdfast.metadata" . | fromYaml) "name" $name -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace $name -}}
{{- /* A new fullnameOverride must keep the secret, because the stored values need it. */ -}}
{{- $inUse := get (include "holdfast.runningPod" . | fromJson | include "holdfast.filesOf" | fromJson) "/etc/holdfast/storage.secret_file" -}}
{{- if and (not $secret) (hasSuffix "-storage/key" $inUse) -}}
  {{- $secret = lookup "v1" "Secret" .Release.Namespace (dir $inUse) -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  key: {{ $secret | dig "data" "key" (randAlphaNum 64 | println | b64enc) | quote }}
{{- end }}
