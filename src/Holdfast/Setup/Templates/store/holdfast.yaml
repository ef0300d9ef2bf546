
# Written by 'holdfast setup'. Make your changes in holdfast-setup/settings.yaml, which has the lines above.
service_name: sessionstore
base_uri: /sessions/v1/

# For HTTP clients, the other instances and Prometheus.
listen_address: 0.0.0.0
listen_port: 8080
tls.cert: /run/credentials/holdfast.service/cert.pem
tls.key: /run/credentials/holdfast.service/key.pem

# For the proxies. Port 6379 stays free for a proxy on this machine.
redis.listen_address: 0.0.0.0
redis.listen_port: 6380
redis.password_file: /run/credentials/holdfast.service/redis-password

# All clients of a web server have the address of its proxy.
limits.max_connections_per_client: 16384

storage.secret_file: /run/credentials/holdfast.service/storage-key
listing.key_file: /run/credentials/holdfast.service/listing-key
{{if move-password}}move.password_file: /run/credentials/holdfast.service/move-password
{{if move-ca}}move.tls.ca: /etc/holdfast/move-ca.pem

postgres.url: postgres://holdfast@{{stores:5440}}/sessions?sslmode=verify-full&sslrootcert=/etc/holdfast/ca.pem
postgres.password_file: /run/credentials/holdfast.service/postgres-password
postgres.patroni_port: 8008
postgres.etcd_metrics_port: 2381
