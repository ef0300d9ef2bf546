# A configuration for one machine. Every setting, its range and its default: docs/reference/settings.md.
# 'holdfast config check FILE' says what is wrong with a file, 'holdfast config show FILE' what is in force.

# The name in the log, and the path before the key: MediaWiki's session store expects these.
service_name: sessionstore
base_uri: /sessions/v1/

# The HTTP listener. Without a password or an access file, every client that reaches this address can read and write every session.
listen_address: 127.0.0.1
#listen_port: 8080

# The clients that may use sessions. 'holdfast token NAME --rights read,write,delete --add-to FILE' adds one. See docs/operate/security.md.
#access:
#  file: /etc/holdfast/access

# Sessions for Redis clients: most web frameworks. Holdfast recognizes their sessions by itself. See docs/connect/frameworks.md.
#redis:
#  listen_port: 6379
#  password_file: /run/credentials/holdfast.service/password   # see docs/operate/security.md

# Beside Redis clients, HTTP clients get sessions only with this setting.
#http:
#  enabled: true

# How long a session lives when its request does not say.
#default_ttl: 1d

# HTTPS: cert and key together. The certificate's file holds the whole chain.
#tls:
#  cert: /etc/holdfast/cert.pem
#  key: /etc/holdfast/key.pem
#  client_ca: /etc/holdfast/clients.pem   # clients then need a certificate of this authority

# A backup each day, of which the last seven stay. The systemd unit may write below /var/lib/holdfast only. See docs/storage/embedded.md.
#backup:
#  path: /var/lib/holdfast/backups
#  interval: 1d
#  keep: 7

storage:
  # The embedded store gets its secret from /etc/holdfast/storage.key. Keep a copy of that file, apart from the backups.
  embedded:
    path: /var/lib/holdfast/data

    # With less room than this on the disk, new sessions are refused. Existing ones go on.
    min_free_bytes: 1GiB

    # Memory for values that are read often.
    cache_bytes: 256MiB
