# Written by 'holdfast setup'. The script 'install' replaces this file.
scope: holdfast
name: '{{host}}'

restapi:
  listen: 0.0.0.0:8008
  connect_address: '{{host}}:8008'
  cafile: /etc/patroni/ca.pem
  certfile: /etc/patroni/cert.pem
  keyfile: /etc/patroni/key.pem
  # Prometheus may read. Each change needs the certificate of a machine.
  verify_client: optional

ctl:
  cacert: /etc/patroni/ca.pem
  certfile: /etc/patroni/cert.pem
  keyfile: /etc/patroni/key.pem

{{if debian-12}}# Version 2 of etcd's API. With version 3, Patroni 3.0.2 can take the lock back from a new primary after a partition, and lose its writes.
{{if debian-12}}etcd:
{{if debian-13}}etcd3:
  # Only this machine's member, because another one may have been cut off, and still name the old primary.
  host: '{{host}}:2379'
  use_proxies: true
  protocol: https
  cacert: /etc/patroni/ca.pem
  cert: /etc/patroni/cert.pem
  key: /etc/patroni/key.pem

# Only the first start reads this section. Later, the script 'install' applies the part dcs with 'patronictl edit-config'.
bootstrap:
  dcs:
    {{dcs}}
  initdb: [data-checksums, {encoding: UTF8}, {locale: C}]
  post_bootstrap: /etc/patroni/bin/psql -v ON_ERROR_STOP=1 -f /etc/patroni/holdfast.sql -d

postgresql:
  # Debian's own cluster keeps port 5432.
  listen: 0.0.0.0:5440
  connect_address: '{{host}}:5440'
  data_dir: /var/lib/postgresql/holdfast
  bin_dir: /etc/patroni/bin
  pgpass: /var/lib/postgresql/holdfast.pgpass
  use_unix_socket: true
  use_unix_socket_repl: true
  # The new primary has every acknowledged write, so an old one that cannot be rewound starts from a copy.
  remove_data_directory_on_rewind_failure: true
  basebackup: {checkpoint: fast}
  authentication:
    superuser:
      username: postgres
      password: '{{superuser-password}}'
      sslmode: verify-full
      sslrootcert: /etc/patroni/ca.pem
    replication:
      username: replicator
      password: '{{replication-password}}'
      sslmode: verify-full
      sslrootcert: /etc/patroni/ca.pem
  parameters:
    unix_socket_directories: /run/postgresql
    ssl: 'on'
    ssl_cert_file: /etc/patroni/cert.pem
    ssl_key_file: /etc/patroni/key.pem
  pg_hba:
    - local all postgres peer
    - local replication replicator scram-sha-256
    - hostssl sessions holdfast all scram-sha-256
    - hostssl replication replicator all scram-sha-256
    - hostssl postgres postgres,replicator all scram-sha-256
