# Written by 'holdfast setup'. The script 'install' replaces this file.
# Further settings go into /etc/holdfast/environment, such as HOLDFAST__REDIS__ALLOW_FLUSH=false.
service_name: sessionstore
base_uri: /sessions/v1/

# For HTTP clients, the other instances and Prometheus.
listen_address: 0.0.0.0
listen_port: 8080

tls:
  cert: /run/credentials/holdfast.service/cert.pem
  key: /run/credentials/holdfast.service/key.pem

# For the proxies. Port 6379 stays free for a proxy on this machine.
redis:
  listen_address: 0.0.0.0
  listen_port: 6380
  password_file: /run/credentials/holdfast.service/redis-password

# All clients of a web server have the address of its proxy.
limits:
  max_connections_per_client: 16384

listing:
  key_file: /run/credentials/holdfast.service/listing-key

sessions:
  renewal_slack: 2m

postgres:
  url: postgres://holdfast@store1:5440,store2:5440,store3:5440/sessions?sslmode=verify-full&sslrootcert=/etc/holdfast/ca.pem
  password_file: /run/credentials/holdfast.service/postgres-password
  standby_reads: true
