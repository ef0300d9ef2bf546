# docs/operate/kubernetes.md has examples.

# For a parent chart whose dependency has 'condition: holdfast.enabled'.
enabled: true
# The name of the Service, the Deployment and the claim. Without a value, it follows the name of the release.
fullnameOverride: ""

# The chart refuses an upgrade that names another storage, and prints the value that allows it.
confirmStorageChange: ""
# Runs 'holdfast config check' before each upgrade. Turn it off for an upgrade that itself creates a Secret that the pod needs.
configCheck: true

# Required: the image that you built from ops/Containerfile, with its tag.
image: ""
imagePullSecrets: []

# embedded: one pod with a volume. postgres or cassandra: any number of pods.
engine: embedded
# Without a value: 1 on the embedded store, otherwise 2.
replicas:
# With postgres or cassandra, an upgrade stops an old pod only when its successor has been ready for this time. Proxies find pods
# through DNS, so keep it longer than your cluster caches a name. Without proxies, 0 is enough.
minReadySeconds: 35

# Any setting of docs/reference/settings.md, nested as in a configuration file. Each becomes an environment variable.
settings: {}

# Settings that name a file, nested in the same way. Each value is SECRET/KEY: a key of an existing Secret.
#   access: {file: holdfast/access}
#   postgres: {password_file: database/password}
#   tls: {cert: holdfast-tls/tls.crt, key: holdfast-tls/tls.key}
# Without storage.secret_file, the chart creates the Secret RELEASE-storage, which 'helm uninstall' keeps. Keep a copy of it.
# A tool that only renders the chart, such as Argo CD, cannot keep such a Secret: there, name one of your own.
secrets: {}

# true allows SCAN and KEYS, and on PostgreSQL also messages. The chart creates a Secret for it, which 'helm uninstall' keeps.
# A tool that only renders the chart, such as Argo CD, would get a new one each time: set secrets.listing.key_file instead.
listing: false

# Further files from Secrets, as NAME: SECRET/KEY. They appear as /etc/holdfast/NAME, for example for sslrootcert in postgres.url.
files: {}

# WARNING: without secrets.redis.password_file, secrets.access.file or secrets.tls.client_ca,
# EVERY POD OF THE CLUSTER CAN READ, CHANGE AND DELETE ALL SESSIONS.
# The chart refuses that unless this is true.
openToEveryPod: false

# settings.redis.tls_port and settings.http.tls_port add TLS ports beside the plain ports 6379 and 8080.
# When all clients use them, false closes each plain port that has a TLS port.
plainPorts: true

# For the embedded store and its backups. 'helm uninstall' keeps the volume.
volume:
  size: 10Gi
  storageClass: ""
  # The name of your own claim. The chart then creates none. An existing store must be in the claim's folder 'data'.
  existingClaim: ""

# Restores or repairs the embedded store before the server starts. It acts once, and only within an hour of 'time' (date +%s).
#   {time: 1800000000, action: restore, backup: /backups/monday}
#   {time: 1800000000, action: repair, options: [--keep-sessions]}
recovery: {}

# It also takes clusterIP, loadBalancerClass, loadBalancerSourceRanges and externalTrafficPolicy.
service:
  type: ClusterIP
  labels: {}
  annotations: {}

# Both lists have the form of 'from' in a NetworkPolicy.
networkPolicy:
  enabled: false
  # Who reaches the sessions. If empty: all pods of this namespace.
  clients: []
  # Who reaches the read-only admin port. If empty: all pods of the cluster.
  monitoring: []

# Holdfast itself needs no account, and gets no token.
serviceAccount:
  create: false
  name: ""
  annotations: {}

# They set shutdown.drain and shutdown.timeout. The grace period of a pod is five seconds longer than both together.
# With postgres or cassandra, the drain lasts at least minReadySeconds, so that proxies also keep a live pod while nodes are drained.
shutdown:
  drainSeconds: 5
  timeoutSeconds: 10

# A PodMonitor and a PrometheusRule, which need the Prometheus Operator.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects both.
  labels: {}
  # Alerts add up the instances of one job, so a second release needs another name. The job of proxies is this name with '-proxy'.
  job: holdfast
  # The labels of the node_exporter targets on the hosts of PostgreSQL or Cassandra, such as 'job="node", cluster="sessions"'.
  # The forecast for their disks needs them. If empty: the job with '-node' after its name.
  nodeExporters: ""
  # Alerts link to these.
  docsUrl: https://holdfast.example/docs
  grafanaUrl: https://grafana.example

resources:
  requests:
    cpu: 100m
    memory: 512Mi

# On a cluster that assigns users, such as OpenShift, set the three numbers to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  # Otherwise each start would open the files of the store to the group again.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# Without a podAntiAffinity here, the pods prefer different nodes.
affinity: {}
# A constraint without a labelSelector selects the pods of this release.
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}

# As env, volumes and volumeMounts of a pod.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
