# Written by 'holdfast setup'. The script 'install' replaces this file.
service_name: holdfast-proxy

# Where the application connects.
redis:
  listen_address: 127.0.0.1
  listen_port: 6379

proxy:
  to: [store1:6380,store2:6380,store3:6380]
  metrics_port: 8091
  tls:
    ca: /etc/holdfast/ca.pem
    cert: /run/credentials/holdfast-proxy.service/cert.pem
    key: /run/credentials/holdfast-proxy.service/key.pem

# systemd holds the port for the next process.
shutdown:
  drain: 0s
