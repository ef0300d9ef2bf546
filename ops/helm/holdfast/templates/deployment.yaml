{{- include "holdfast.check" . -}}
{{- $isEmbedded := eq .Values.engine "embedded" -}}
{{- $files := include "holdfast.files" . | fromJson -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  replicas: {{ include "holdfast.replicas" . }}
  {{- if not $isEmbedded }}
  minReadySeconds: {{ include "holdfast.discoverySeconds" . }}
  {{- end }}
  strategy:
    {{- if $isEmbedded }}
    # One process at a time can open the store.
    type: Recreate
    {{- else }}
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
    {{- end }}
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "holdfast.selector" . | fromYaml) .Values.podLabels | include "holdfast.texts" | nindent 8 }}
      annotations:
        {{- include "holdfast.texts" .Values.podAnnotations | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add (include "holdfast.drainSeconds" .) .Values.shutdown.timeoutSeconds 5 }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      imagePullSecrets:
        {{- toYaml .Values.imagePullSecrets | nindent 8 }}
      nodeSelector:
        {{- include "holdfast.texts" .Values.nodeSelector | nindent 8 }}
      tolerations:
        {{- toYaml .Values.tolerations | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "holdfast.selector" . | nindent 14 }}
      containers:
        - name: holdfast
          image: {{ .Values.image | quote }}
          env:
            {{- range $path, $value := include "holdfast.settings" . | fromJson }}
            - name: HOLDFAST__{{ replace "." "__" $path | upper }}
              {{- /* Kubernetes expands $(NAME), and reads $$ as $. */}}
              value: {{ replace "$" "$$" $value | quote }}
            {{- end }}
          ports:
            {{- range $name, $port := include "holdfast.ports" . | fromJson }}
            - { name: {{ $name }}, containerPort: {{ $port }} }
            {{- end }}
            - { name: admin, containerPort: 8089 }
          # The admin port never has TLS. Neither probe fails when the storage goes away later.
          livenessProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: admin }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          {{- if or $isEmbedded $files }}
          volumeMounts:
            {{- if $isEmbedded }}
            - { name: store, mountPath: /data, subPath: data }
            - { name: store, mountPath: /backups, subPath: backups }
            {{- end }}
            {{- if $files }}
            - { name: secrets, mountPath: /etc/holdfast, readOnly: true }
            {{- end }}
          {{- end }}
      {{- if or $isEmbedded $files }}
      volumes:
        {{- if $isEmbedded }}
        - name: store
          persistentVolumeClaim:
            claimName: {{ include "holdfast.name" . }}
        {{- end }}
        {{- if $files }}
        - name: secrets
          projected:
            # 0440: the group is fsGroup.
            defaultMode: 288
            sources:
              {{- range $name, $source := $files }}
              - secret:
                  name: {{ dir $source | quote }}
                  items:
                    - { key: {{ base $source | quote }}, path: {{ quote $name }} }
              {{- end }}
        {{- end }}
      {{- end }}
