carts:
  image: holdfast:test
  fullnameOverride: carts
  openToEveryPod: true

sessions:
  enabled: true
  image: holdfast:test
  fullnameOverride: sessions
  secrets: {redis.password_file: shop/password}
  volume: {existingClaim: mine}
  service: {type: LoadBalancer, labels: {team: web}, annotations: {internal: true}, loadBalancerSourceRanges: [10.0.0.0/8]}
  serviceAccount: {create: true}
  priorityClassName: sessions
  networkPolicy:
    enabled: true
    clients: [{podSelector: {matchLabels: {app: shop}}}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: ssd, operator: Exists}]}]
  extraEnv: [{name: TZ, value: Europe/Berlin}]
  extraVolumes: [{name: archive, persistentVolumeClaim: {claimName: archive}}]
  extraVolumeMounts: [{name: archive, mountPath: /archive}]
