# Every key that Kask reads, laid out as its own sample has them.
service_name: kask
base_uri: /sessions/v1
listen_address: localhost
listen_port: 8081
default_ttl: 86400
log_level: info
openapi_spec: /etc/kask/openapi.yaml
tls:
  cert: /etc/kask/cert.pem
  key: /etc/kask/key.pem
cassandra:
  hosts:
    - 172.17.0.2
    - 172.17.0.3
    - 172.17.0.4
  port:     9042
  keyspace: kask
  table:    values
  local_dc: datacenter1
  query_timeout_ms: 12001
  connect_timeout_ms: 5001
  authentication:
    username: jsmith
    password: supersecret
  tls:
    ca: /etc/cassandra/tls/ca.pem
    cert: /etc/cassandra/tls/cert.pem
    key: /etc/cassandra/tls/key.pem
    enable_host_verification: true
