# The configuration of holdfast-proxy.service. See docs/operate/proxy.md, and docs/reference/settings.md for every setting.
# 'holdfast config check FILE' says what is wrong with a file, 'holdfast config show FILE' what is in force.

# The name in the log.
service_name: holdfast-proxy

# Where the application connects.
redis:
  listen_address: 127.0.0.1
  listen_port: 6379
  # A Unix socket, alone or beside the port. It needs holdfast-proxy.socket: see docs/operate/proxy.md.
  #socket: /run/holdfast-proxy.sock

proxy:
  # The Redis ports of the instances, such as [store1:6379, store2:6379]. This is one on the same machine.
  to: [127.0.0.1:6380]

  # For instances with TLS: the authority that signed their certificates.
  #tls:
  #  ca: /etc/holdfast/ca.pem

# Health, metrics and status. Prometheus on another machine needs another address.
#admin:
#  listen_address: 127.0.0.1
#  listen_port: 8090

# No load balancer has to learn of a stop, and systemd holds the port for the next process.
shutdown:
  drain: 0s
