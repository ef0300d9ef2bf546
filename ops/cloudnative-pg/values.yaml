# Values of the chart for cluster.yaml, in the same namespace. The operator creates the Service and the Secrets named sessions-db-….
engine: postgres
replicas: 3
settings:
  postgres:
    url: postgres://holdfast@sessions-db-rw/sessions?sslmode=verify-full&sslrootcert=/etc/holdfast/postgres-ca.pem
secrets:
  access:
    file: holdfast/access
  postgres:
    password_file: sessions-db-app/password
files:
  postgres-ca.pem: sessions-db-ca/ca.crt
