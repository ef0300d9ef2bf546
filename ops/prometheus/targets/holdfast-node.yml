# The node_exporter of every host of PostgreSQL or Cassandra, such as "db1:9100". The embedded store needs none.
- targets: []
